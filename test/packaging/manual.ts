/** Checks the pages of an installed package. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect } from "vitest";

/** The whole manual is in `home`, and so is each linked file and each picture: none comes from the network. */
export function expectCompleteManual(home: string): void {
  expect(readdirSync(path.join(home, "extension/docs"))).toEqual(readdirSync("extension/docs"));
  const pages = readdirSync(home, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".md"),
  );
  const links = pages.flatMap((page) =>
    findLocalLinks(readFileSync(path.join(home, page), "utf8")).map((target) => ({ page, target })),
  );
  expect(links).not.toEqual([]);
  const dead = links.filter(({ page, target }) => !existsSync(path.join(home, path.dirname(page), target)));
  expect(dead, "add the file to `files` of package.json, or name it without a link").toEqual([]);
}

/** The targets of all pictures and of relative links, without their anchors. */
function findLocalLinks(markdown: string): string[] {
  const prose = markdown.replace(/```.*?```|`[^`\n]*`/gs, "");
  return [...prose.matchAll(/(!?)\[[^\]]*\]\(([^)#\s]+)[^)]*\)/g)].flatMap(([, mark, target = ""]) =>
    mark === "!" || !/^\w+:/.test(target) ? [target] : [],
  );
}
