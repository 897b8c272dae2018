/** Turns a `PoolEvent` into text for the dashboard and the terminal, such as `web-3: suspected (according to srv-1)`. */
import { t, textOf } from "../../base/message.ts";
import type { PoolEvent } from "../pool/event.ts";

/** `according to srv-1` if srv-1 made the accusation itself, or `reported by srv-1` if it only told us of the event. */
export function sourceText({ by, isAccusation }: PoolEvent): string {
  return isAccusation === true ? t`according to ${by}` : t`reported by ${by}`;
}

/** An event in words, such as `suspected`, with its details. */
export function eventWords({ kind, detail, sequel }: PoolEvent): string {
  const more = detail === "" ? "" : `, ${textOf(detail)}`;
  switch (kind) {
    case "memberJoined":
      return t`joined` + more;
    case "memberSuspected":
      return sequel === "confirms" ? t`suspicion confirmed` : t`suspected` + more;
    case "memberRefuted":
      return t`refuted the suspicion` + more;
    case "memberCorrected":
      return t`is alive` + more;
    case "memberFailed":
      return t`failed` + more;
    case "memberLeaving":
      return t`is leaving` + more;
    case "memberLeft":
      return t`left` + more;
    case "memberReaped":
      return t`was removed from the list (reaped)` + more;
    case "memberUpdated":
      return t`changed` + more;
    case "userEvent":
      return t`user event ${detail}`;
    case "fault":
      return t`fault: ${detail}`;
    case "mixFound":
      return t`merged pools: ${detail}`;
    case "problem":
      return t`problem` + more;
    case "poolSilent":
    case "poolAnswers":
    case "healthFound":
    case "healthEnded":
    case "note":
      return textOf(detail);
  }
}

/** `web-3: suspected (according to srv-1)` */
export function eventSentence(event: PoolEvent): string {
  if (event.member === "") return eventWords(event);
  const what = `${event.member}: ${eventWords(event)}`;
  return event.by === "" ? what : `${what} (${sourceText(event)})`;
}
