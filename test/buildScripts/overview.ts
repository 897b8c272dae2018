/** The page that VS Code shows for the extension. It loads pictures and follows links only over HTTPS, so those need an address. */
import path from "node:path";

const PICTURE = /^!\[.*\]\(.*\)\n+/gm;
const LINK = /(!?)\[([^\]]*)\]\(([^):]+)\)/g;

/**
 * `source` is `extension/overview.md`. `repository` is such as `https://HOST/OWNER/NAME`. Without it, the page has no pictures,
 * and its links are plain text.
 */
export function overviewFor(source: string, tag: string, repository = ""): string {
  if (repository === "") return source.replace(PICTURE, "").replace(LINK, "$2");
  if (!repository.startsWith("https://"))
    throw new Error(`LK_REPOSITORY is ${repository}, but it must begin with https://`);

  return source.replace(LINK, (_, mark: string, text: string, target: string) => {
    const file = path.posix.join(mark === "!" ? "raw" : "blob", tag, "extension", target);
    return `${mark}[${text}](${repository.replace(/\/$/, "")}/${file})`;
  });
}
