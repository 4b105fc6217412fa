package io.millrace.stories;

import io.millrace.client.ConsumerRecord;
import io.millrace.client.LiveTable;
import io.millrace.client.MillraceClient;
import io.millrace.client.TableQuery;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** An application with a {@link LiveTable}. */
final class JavaTableApplication implements TableApplication, LiveTable.Listener {
  private final Vertx vertx;
  private final String address;
  private final Listener listener;
  private MillraceClient client;
  private volatile LiveTable table;

  JavaTableApplication(Vertx vertx, String address, Listener listener) {
    this.vertx = vertx;
    this.address = address;
    this.listener = listener;
  }

  @Override
  public void show(Wish wish) {
    Map<String, String> settings = World.clientSettings(address);
    settings.put("fetch.max.records", "1");
    if (wish.ticket() != null) {
      settings.put("sasl.oauthbearer.token", wish.ticket());
    }
    client = MillraceClient.create(vertx, settings);
    table = client.table(TableQuery.of(wish.topic()).keys(wish.keys()).where(wish.where()));
    table.listener(this);
  }

  @Override
  public void setKeys(List<String> keys) {
    var unused = table.setKeys(keys);
  }

  @Override
  public void awaitRows() throws TimeoutException {
    JavaApplication.await(table.ready());
    listener.onRows(this::rows);
  }

  private Map<String, String> rows() {
    Map<String, String> rows = new HashMap<>();
    table.rows().forEach(row -> rows.put(row.partition() + "/" + row.keyText(), row.valueText()));
    return rows;
  }

  @Override
  public void onChange(ConsumerRecord row) {
    listener.onRows(this::rows);
  }

  @Override
  public void onLoaded() {
    listener.onRows(this::rows);
  }

  @Override
  public void onError(Throwable failure) {
    listener.onEnd(failure.toString());
  }

  @Override
  public void close() throws TimeoutException {
    if (client != null) {
      JavaApplication.await(client.close());
    }
  }
}
