import { describe, expect, it } from "vitest";
import { proxyFor } from "../../../../../engine/io/network/http/proxy.ts";

function proxyOf(url: string, environment: Record<string, string>): string | undefined {
  const proxy = proxyFor(new URL(url), environment);
  return proxy.ok ? proxy.value?.host : proxy.error;
}

describe("the proxy for a URL", () => {
  it("is named by the variable of its scheme, in either case, with or without http://", () => {
    const environment = { http_proxy: "plain:3128", HTTPS_PROXY: "http://me:secret@tls:3129" };
    expect(proxyOf("http://consul.example:8500", environment)).toBe("plain:3128");
    expect(proxyOf("https://consul.example:8501", environment)).toBe("tls:3129");
    expect(proxyOf("https://consul.example:8501", { HTTP_PROXY: "plain:3128" })).toBeUndefined();
  });

  it.each(["http://127.3.0.1:8500", "http://localhost", "http://[::1]:8500", "unix:///run/consul.sock"])(
    "is never used for this machine: %s",
    (url) => expect(proxyOf(url, { HTTP_PROXY: "p:1" })).toBeUndefined(),
  );

  it.each([
    ["*", "http://a.example", true],
    ["other, 10.1.2.3/8", "http://10.9.0.1:8500", true],
    ["10.0.0.0/8", "http://11.0.0.1", false],
    ["fd00::/8", "http://[fd00::1]:8500", true],
    ["fd00:0::1", "http://[fd00::1]:8500", true],
    ["0.0.1", "http://10.0.0.1", false],
    ["Example", "http://a.example", true],
    ["example", "http://anexample", false],
    [".a.example", "http://a.example", false],
    ["*.example", "http://a.example", true],
    ["a.example:8500", "http://a.example:8500", true],
    ["a.example:8500", "http://a.example", false],
  ])("follows Go's rules for NO_PROXY=%s and %s", (NO_PROXY, url, isDirect) => {
    expect(proxyOf(url, { HTTP_PROXY: "p:1", NO_PROXY })).toBe(isDirect ? undefined : "p:1");
  });

  it("is refused without its password if it is no address", () => {
    expect(proxyOf("http://a.example", { HTTP_PROXY: "ftp://me:secret@p" })).toBe(
      "HTTP_PROXY isn't the address of a proxy, such as http://proxy.example:3128.",
    );
  });
});
