package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.ProblemAdmin;
import io.millrace.endpoint.admin.ProblemAdmin.Finding;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.NodeId;
import io.millrace.protocol.stream.message.DescribeProblems;
import io.millrace.protocol.stream.message.ProblemDescription;
import io.millrace.protocol.stream.message.ProblemEvidence;
import io.millrace.protocol.stream.message.ProblemsDescribed;

/** Describes what is wrong in the cluster. */
final class DescribeProblemsHandler implements AdminHandler<DescribeProblems> {
  @Override
  public Call<?> translate(SessionLoop loop, DescribeProblems message, ClientAccess access) {
    return new Call<>(
        () -> new ProblemAdmin(loop.admin(), access).problems(message.getAbout()),
        found ->
            new ProblemsDescribed(
                message.getRequestId(),
                found.sentence(),
                found.findings().stream().map(DescribeProblemsHandler::toMessage).toList(),
                found.missing().stream().map(NodeId::value).toList()));
  }

  private static ProblemDescription toMessage(Finding finding) {
    return new ProblemDescription(
        finding.id(),
        finding.level(),
        finding.sinceMs(),
        finding.subject(),
        finding.text(),
        finding.cause(),
        finding.evidence().stream()
            .map(each -> new ProblemEvidence(each.name(), each.value()))
            .toList(),
        finding.todo(),
        finding.command());
  }
}
