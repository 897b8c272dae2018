/** Checks the pages of an installed package. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect } from "vitest";

/** The whole manual is in `home`, and so is each linked file, heading and picture: none comes from the network. */
export function expectCompleteManual(home: string): void {
  expect(readdirSync(path.join(home, "extension/docs"))).toEqual(readdirSync("extension/docs"));
  const pages = readdirSync(home, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".md"),
  );
  const links = pages.flatMap((page) =>
    findLocalLinks(readFileSync(path.join(home, page), "utf8")).map((target) => ({ page, target })),
  );
  expect(links).not.toEqual([]);
  const dead = links.filter(({ page, target }) => {
    const [name = "", anchor] = target.split("#");
    const file = path.join(home, name === "" ? page : path.join(path.dirname(page), name));
    return !existsSync(file) || (anchor !== undefined && !anchorsOf(file).includes(anchor));
  });
  expect(dead, "mend the link, or add its file to `files` of package.json").toEqual([]);
}

/** The targets of all pictures and of relative links. */
function findLocalLinks(markdown: string): string[] {
  const prose = markdown.replace(/```.*?```|`[^`\n]*`/gs, "");
  return [...prose.matchAll(/(!?)\[[^\]]*\]\(([^)\s]+)[^)]*\)/g)].flatMap(([, mark, target = ""]) =>
    mark === "!" || !/^\w+:/.test(target) ? [target] : [],
  );
}

/** The anchors that GitHub and VS Code give a page's headings. */
function anchorsOf(file: string): string[] {
  return [...readFileSync(file, "utf8").matchAll(/^#+ (.*)/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}
