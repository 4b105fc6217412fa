package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.RegistryAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.protocol.stream.message.ReadRegistry;
import io.millrace.protocol.stream.message.RegisterSchema;
import io.millrace.protocol.stream.message.RegistryReply;

/** The handlers of requests to the schema registry. */
record RegistryHandlers(RegistryAccess registry) {
  Call<?> read(SessionLoop loop, ReadRegistry message, ClientAccess access) {
    return new Call<>(
        () -> registry.read(access, message.getPath()),
        answer -> new RegistryReply(message.getRequestId(), answer.status(), answer.body()));
  }

  Call<?> register(SessionLoop loop, RegisterSchema message, ClientAccess access) {
    return new Call<>(
        () -> registry.register(access, message.getSubject(), message.getBody()),
        answer -> new RegistryReply(message.getRequestId(), answer.status(), answer.body()));
  }
}
