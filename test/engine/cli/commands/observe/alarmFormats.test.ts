import { expect, it } from "vitest";
import { ALARM_FORMATS } from "../../../../../engine/cli/commands/observe/alarmFormats.ts";

const text = "<!channel> & [this](https://example.org) joined";
const alarm = { pool: "dc1", text, finding: undefined, labels: {}, startsAtMs: 0, endsAtMs: 1 };

it("a member's name notifies no channel in Slack", () => {
  expect(ALARM_FORMATS.slack.body(alarm)).toEqual({
    text: "&lt;!channel&gt; &amp; [this](https://example.org) joined",
  });
});

it("Teams gets a card, with the text where no Markdown is read", () => {
  expect(ALARM_FORMATS.teams.body(alarm).attachments).toMatchObject([
    {
      contentType: "application/vnd.microsoft.card.adaptive",
      content: { type: "AdaptiveCard", body: [{ inlines: [{ type: "TextRun", text }] }] },
    },
  ]);
});
