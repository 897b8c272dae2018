import { expect, it } from "vitest";
import { removeColors } from "../../../../../engine/diagnose/input/cleanup/decode.ts";

it.each([
  "\u001b[1;32mup\u001b[m",
  "^[[32mup^[[0m",
  "#033[32mup#033[0m",
  String.raw`\u001b[32mup\u001b[0m`,
  "[32mup[0m",
])("removes the colors of %j", (text) => {
  expect(removeColors(text)).toBe("up");
});

it.each(["/Stage[main]/Service[consul]", "peers=[mimir-0 mimir-1]", "rate(up[5m])", "intervals=[1m 5m]"])(
  "leaves %j as it is",
  (text) => {
    expect(removeColors(text)).toBe(text);
  },
);
