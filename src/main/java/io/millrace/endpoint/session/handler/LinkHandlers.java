package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.LinkAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.MirrorState;
import io.millrace.protocol.stream.AclEntries;
import io.millrace.protocol.stream.LinkEntries;
import io.millrace.protocol.stream.message.CompareLink;
import io.millrace.protocol.stream.message.CopyLinkAcls;
import io.millrace.protocol.stream.message.DeleteLink;
import io.millrace.protocol.stream.message.DescribeLinks;
import io.millrace.protocol.stream.message.DescribeMirror;
import io.millrace.protocol.stream.message.LinkAclsCopied;
import io.millrace.protocol.stream.message.LinkChanged;
import io.millrace.protocol.stream.message.LinksDescribed;
import io.millrace.protocol.stream.message.MirrorDescribed;
import io.millrace.protocol.stream.message.PromoteLink;
import io.millrace.protocol.stream.message.StoreLink;
import io.millrace.protocol.stream.message.SwitchLink;
import io.netty.buffer.ByteBuf;

/** The handlers of requests about links to other clusters. */
final class LinkHandlers {
  private LinkHandlers() {}

  static Call<?> describe(SessionLoop loop, DescribeLinks message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).describe(message.getName()),
        links ->
            new LinksDescribed(
                message.getRequestId(), links.stream().map(LinkEntries::of).toList()));
  }

  static void describeMirror(
      StreamSession session, DescribeMirror message, ByteBuf frame, ClientAccess access) {
    long id = message.getRequestId();
    TopicImage topic = access.requireTopic(Operation.DESCRIBE, message.getTopic());
    session.send(
        admin(session.loop(), access)
            .originOf(topic)
            .map(
                of ->
                    new MirrorDescribed(
                        id, of.link(), of.state().name(), of.sourceTopic(), of.source()))
            .orElseGet(() -> new MirrorDescribed(id, "", "", "", "")));
  }

  static Call<?> store(SessionLoop loop, StoreLink message, ClientAccess access) {
    return new Call<>(
        () ->
            admin(loop, access)
                .store(
                    message.getName(),
                    message.getSettings(),
                    message.getOverrides(),
                    message.getCreate()),
        done -> new LinkChanged(message.getRequestId()));
  }

  static Call<?> switchTo(SessionLoop loop, SwitchLink message, ClientAccess access) {
    return new Call<>(
        () ->
            admin(loop, access)
                .switchTo(
                    message.getName(),
                    AclEntries.constant(MirrorState.class, message.getState()),
                    message.getTopics()),
        done -> new LinkChanged(message.getRequestId()));
  }

  static Call<?> compare(SessionLoop loop, CompareLink message, ClientAccess access) {
    ComparisonRequest request =
        new ComparisonRequest(
            message.getId(), message.getTopics(), message.getAccepted(), message.getRecords());
    return new Call<>(
        () -> admin(loop, access).compare(message.getName(), request),
        made -> LinkEntries.of(message.getRequestId(), made));
  }

  static Call<?> promote(SessionLoop loop, PromoteLink message, ClientAccess access) {
    return new Call<>(
        () ->
            admin(loop, access)
                .promote(
                    message.getName(),
                    message.getTopics(),
                    message.getAccepted(),
                    message.getTimeoutMs()),
        done -> new LinkChanged(message.getRequestId()));
  }

  static Call<?> delete(SessionLoop loop, DeleteLink message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).delete(message.getName()),
        done -> new LinkChanged(message.getRequestId()));
  }

  static Call<?> copyAcls(SessionLoop loop, CopyLinkAcls message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).copyAcls(message.getName(), message.getDryRun()),
        acls ->
            new LinkAclsCopied(message.getRequestId(), acls.stream().map(AclEntries::of).toList()));
  }

  private static LinkAdmin admin(SessionLoop loop, ClientAccess access) {
    return new LinkAdmin(loop.admin(), access);
  }
}
