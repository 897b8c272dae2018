/**
 * Runs VS Code's server, whose main file is the first argument, and answers `/mint-key` for it. In a browser, VS Code keeps
 * secrets beyond a reload only if its host gives it this half of their key. That is the job of code-server's own front
 * end, which we don't install.
 */
import { randomBytes } from "node:crypto";
import { Server } from "node:http";
import { pathToFileURL } from "node:url";

const key = randomBytes(32);
const { emit } = Server.prototype;

Server.prototype.emit = function (event, ...rest) {
  const [request, response] = rest;
  if (event !== "request" || request.method !== "POST" || request.url !== "/mint-key")
    return emit.call(this, event, ...rest);

  response.end(key);
  return true;
};

process.argv.splice(1, 1);
await import(pathToFileURL(process.argv[1]).href);
