/** A log that ends in a failed start. The agent's own error is the answer, whether or not the catalog knows it. */
import { joinMessages, msg } from "../../base/message.ts";
import { aboutNames } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { quoted } from "../model/finding.ts";

export const failedStarts: Detector = {
  *inAll({ evidence }) {
    for (const start of evidence.failedStarts) {
      const { first, key, isOfSystemd } = start;
      const error = withoutWrapping(first.text);
      const known = evidence.warnings.find((each) => each.key === key);
      // Without a reason that the catalog knows, the entry for "Error starting agent" only repeats the error.
      const cause = known?.shows === "cause" && known.topic !== key ? known : undefined;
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

/** Strips what agents and their loggers put around an error. */
function withoutWrapping(line: string): string {
  return line
    .replace(/^(?:==> )?(?:agent: )?(?:(?:[Ee]rror starting agent|startup error): )?/, "")
    .replace(/(?<=^|: )error="?(.*?)"?$/, "$1")
    .replace(/^module failed\b.*(?:expected: Running, failure: (?:service \S+ failed: )?)/, "")
    .replace(/ component=\S+$/, "")
    .replaceAll('\\"', '"');
}
