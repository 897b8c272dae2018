/** The most important error in the logs, as the catalog explains it. */
import { msg } from "../../base/message.ts";
import type { Detector } from "../verdict/finding.ts";

export const loggedError: Detector = {
  *inAll({ evidence }) {
    const error = evidence.warnings.find(({ severity }) => severity === "error");
    if (error === undefined) return;
    const { id, first, count, means, todo } = error;
    yield {
      id: `log/${id}`,
      kind: "loggedError",
      certainty: "certain",
      sentence: means,
      evidence: [msg`${first.from}, line ${first.line}: ${first.text}, ${count}{once|# times}`],
      todo,
    };
  },
};
