/** Names the cluster in each piece of a report's advice that says how to accept something. */
import type { Message } from "../../base/message.ts";
import type { Step } from "../../view/kinds/reportParts.ts";
import type { Report } from "../../view/report/report.ts";
import { withAcceptCommand } from "../../view/text/commandWords.ts";

export function withAcceptAdvice(report: Report, acceptCommand: string | undefined): Report {
  if (acceptCommand === undefined) return report;

  const reworded = (advice: Message): Message => withAcceptCommand(advice, acceptCommand);
  const rewordedStep = (step: Step): Step => step.map((part) => ({ ...part, text: reworded(part.text) }));
  const { leftovers, retired } = report.backgroundLines;
  return {
    ...report,
    acceptCommand,
    backgroundLines: {
      ...report.backgroundLines,
      leftovers: reworded(leftovers),
      retired: reworded(retired),
    },
    step: rewordedStep(report.step),
    steps: new Map(report.steps.entries().map(([problem, step]) => [problem, rewordedStep(step)])),
    shares: new Map(
      report.shares.entries().map(([id, share]) => [id, withAcceptAdvice(share, acceptCommand)]),
    ),
  };
}
