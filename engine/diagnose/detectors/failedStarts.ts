/** A log that ends in a failed start. The agent's own error is the answer, whether or not the catalog knows it. */
import { joinMessages, msg } from "../../base/message.ts";
import { aboutNames } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { quoted } from "../model/finding.ts";

/** What an agent puts before each error of a start. */
const LEAD = /^(?:==> )?(?:agent: )?(?:(?:[Ee]rror starting agent|startup error): )?(?:error="?(.*?)"?$)?/;

export const failedStarts: Detector = {
  *inAll({ evidence }) {
    for (const start of evidence.failedStarts) {
      const { first, key, isOfSystemd } = start;
      const error = first.text
        .replace(LEAD, "$1")
        .replace(/ component=\S+$/, "")
        .replaceAll('\\"', '"');
      // The entry for "Error starting agent" only repeats the error.
      const known = evidence.warnings.find((each) => each.key === key && each.topic !== key);
      const cause = known?.shows === "cause" ? known : undefined;
      yield {
        id: `failedStart/${error}`,
        kind: "failedStart",
        subject: aboutNames([]),
        certainty: "likely",
        sentence: isOfSystemd
          ? msg`systemd reports "${error}". The agent's own error isn't in these lines.`
          : joinMessages([msg`The agent exited with "${error}".`, cause?.means ?? ""]),
        evidence: [quoted(start)],
        loggedIn: first.from,
        todo: cause?.todo ?? "",
        usually: known?.shows === "effect" ? [known.usually] : [],
        start,
      };
    }
  },
};
