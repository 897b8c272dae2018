/** One document, as each of the two writers lays it out. */
import { expect, it } from "vitest";
import {
  category,
  code,
  command,
  detail,
  list,
  literal,
  logLine,
  pageTitle,
  paragraph,
  rows,
  script,
  section,
  stressed,
  subtitle,
  table,
  task,
  title,
  unbroken,
  warning,
  type Document,
} from "../../../engine/base/document.ts";
import { toMarkdown } from "../../../engine/base/markdown.ts";
import { msg } from "../../../engine/base/message.ts";
import { toTerminal } from "../../../engine/base/terminal.ts";

const REPORT: Document = [
  [
    title("Merged pools"),
    rows([
      ["Do first", "Run `consul members`."],
      ["Confirm", ""],
      ["Evidence", "a lists b.", "b lists a."],
    ]),
  ],
  section(title("Not known"), []),
  table(
    ["name", "port"],
    [
      ["web_1", 8301],
      ["db", 53],
    ],
  ),
  task(true, literal(msg`**${"web_1"}** stopped`), [stressed("Outage:", "none")]),
  [paragraph("Then:"), script(["cat <<END\ntext\nEND"])],
];

it("lays a report out for a terminal, without what is empty", () => {
  expect(toTerminal(REPORT)).toBe(`Merged pools
  Do first  Run \`consul members\`.
  Evidence  a lists b.
            b lists a.

name   port
web_1  8301
db       53

[x] **web_1** stopped
  - Outage: none

Then:
    cat <<END
text
END
`);
});

it("lays it out as Markdown", () => {
  expect(toMarkdown(REPORT)).toBe(`## Merged pools

- **Do first:** Run \`consul members\`.
- **Evidence:** a lists b.
- **Evidence:** b lists a.

| name | port |
| --- | --- |
| web\\_1 | 8301 |
| db | 53 |

- [x] **web\\_1** stopped
  - **Outage:** none

Then:

~~~sh
cat <<END
text
END
~~~
`);
});

it("wraps prose in a narrow terminal, but nothing that is there to be copied", () => {
  const long = "word ".repeat(20).trim();
  const linesIn = (document: Document) =>
    toTerminal(document, { colours: false, width: 60 }).trimEnd().split("\n").length;
  expect(linesIn([paragraph(long)])).toBe(2);
  expect(linesIn([[rows([["Run", unbroken(long)]]), command(long), script([long])]])).toBe(3);
});

/** The name in each place where prose can be. */
function proseWith(name: string): Document {
  const texts = [name, msg`of ${name}`, literal(name), literal(msg`**${name}**`), stressed(name, name)];
  const lineBlocks = [pageTitle, title, category, subtitle, logLine, paragraph, detail, warning];
  return [
    ...lineBlocks.map((block) => block(...texts)),
    list(texts),
    rows([[name, ...texts]]),
    task(false, name, texts),
    table(texts, [texts]),
  ];
}

it("lets no control character of a name through, in either writer", () => {
  const name = "a\u001b[2J\u202e\rb";
  const document = [...proseWith(name), command(name), script([name]), paragraph(literal(code(name)))];
  expect(toTerminal(document) + toMarkdown(document)).not.toMatch(/[\u001b\u202e\r]/);
});

it("lets no name begin a line of its own", () => {
  const document = [...proseWith("a\nforged"), command("a\nforged")];
  expect(toTerminal(document) + toMarkdown(document)).not.toMatch(/^forged/im);
});

it("lets no name become a link, an image or HTML", () => {
  expect(toMarkdown(proseWith("![a](b) <img>"))).not.toMatch(/(?<!\\)(<img|\]\()/);
});

it("lets no text end a cell or a script", () => {
  expect(toMarkdown([table(["a"], [["`b|c`"]])])).toContain("| `b\\|c` |");
  expect(toMarkdown([script(["~~~", "<img>"])])).toBe("~~~~sh\n~~~\n<img>\n~~~~\n");
});
