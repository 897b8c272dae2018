import { expect, it } from "vitest";
import { CATALOG } from "../../../../engine/diagnose/catalog/catalog.ts";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";

const LIBRARY = /^(?:memberlist|serf): /;
const OF_LIBRARIES = CATALOG.filter(({ example }) => LIBRARY.test(example));

const idOf = (line: string): string | undefined => readPaste(line, "").messages.groups[0]?.match?.of.id;

it.each(["", "[WARN] "])("a library's message is known without its prefix, behind `%s`", (start) => {
  const unknown = OF_LIBRARIES.filter(({ id, example }) => idOf(start + example.replace(LIBRARY, "")) !== id);
  expect(unknown.map(({ id }) => id)).toEqual(["message-unencoded", "message-unreadable"]);
});

it.each(["nomad: ", "[WARN] nomad: "])("a library's message is known behind `%s`", (start) => {
  expect(OF_LIBRARIES.map(({ example }) => idOf(start + example))).toEqual(OF_LIBRARIES.map(({ id }) => id));
});

it.each([
  "Was unable to connect to oak over TCP but UDP probes failed, network may be misconfigured",
  "Failed to decode the job: unexpected token",
])("`%s` stays unknown", (line) => {
  expect(idOf(line)).toBeUndefined();
});
