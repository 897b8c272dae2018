import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hideSecrets, hideSecretsOf, isSecretName } from "../../../engine/base/hideSecrets.ts";
import { itInLongRun } from "../../support/longRun.ts";
import { SECRET_PLACES } from "../../support/secretPlaces.ts";

const KEY = "nT2mB8Qe0yHq5o1rKX3uJA==";
const TOKEN = "6b1d3c52-90aa-4f0e-8f5c-2b7a9e114c3d";

describe("a secret is hidden", () => {
  const words = fc.stringMatching(/^[A-Za-z][A-Za-z0-9_.~+-]{7,30}$/);
  const secrets = fc.oneof(fc.constantFrom(KEY, TOKEN), words);

  it("wherever configs, command lines and logs have one, whatever its form", async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...SECRET_PLACES), secrets, (place, secret) => {
        const shown = hideSecrets(place.replace("SECRET", () => secret));
        expect(shown).not.toContain(secret);
        expect(shown).toContain("•••");
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  it("in each of these places", () => {
    const shown = SECRET_PLACES.map((place) => hideSecrets(place.replace("SECRET", "ZqMadeUp7x")));
    expect(shown.filter((text) => text.includes("ZqMadeUp7x"))).toEqual([]);
  });

  it.each<[string, (text: string) => string]>([
    ["a URL", encodeURIComponent],
    ["a URL in a URL", (text) => encodeURIComponent(encodeURIComponent(text))],
    ["PHP's JSON", (text) => text.replaceAll("/", "\\/")],
    ["JSON in JSON", (text) => JSON.stringify(text.replaceAll("/", "\\/"))],
    ["the JSON of .NET and Gson", (text) => text.replaceAll("+", "\\u002B").replaceAll("=", "\\u003d")],
    ["HTML", (text) => text.replaceAll("+", "&#43;").replaceAll("/", "&#x2F;")],
  ])("as a gossip key that is escaped for %s, and nothing around it changes", async (_, escape) => {
    const keys = fc.constantFrom(16, 32).chain((size) => fc.uint8Array({ minLength: size, maxLength: size }));
    await fc.assert(
      fc.property(keys, (bytes) => {
        const key = Buffer.from(bytes).toString("base64");
        expect(hideSecrets(escape(`a/b "${key}" c+d "${key}"`))).toBe(
          escape('a/b "KEY" c+d "KEY"').replaceAll("KEY", "•••"),
        );
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  it("in a sentence about a token", () => {
    expect(hideSecrets(`# the bootstrap token was ${TOKEN}`)).toBe("# the bootstrap token was •••");
  });

  it("in an address of S3, whose keys have slashes, and as the only word of a login", () => {
    expect(hideSecrets("s3://loki:k3Jd/9Zk+aQ@eu-west-1/chunks")).toBe("s3://loki:•••@eu-west-1/chunks");
    expect(hideSecrets(`https://${TOKEN}@git.example.net/ops`)).toBe("https://•••@git.example.net/ops");
  });

  it("where a message repeats it without its name, or cuts it short", () => {
    const hide = hideSecretsOf(['node_name = "a"\nencrypt = nT2mB8Qe0yHq5o1rKX3uJA\n']);
    expect(hide("`nT2mB8Qe0yHq5o1rKX3uJA` is no value")).toBe("`•••` is no value");
    expect(hide("`nT2mB8Qe0yHq…` is no value of a")).toBe("`•••` is no value of a");
  });

  it.each([
    ["a gossip key", KEY],
    [
      "a gossip key in a Secret of Kubernetes",
      Buffer.from(Buffer.alloc(32, 7).toString("base64")).toString("base64"),
    ],
    ["a token alone in its line", TOKEN],
    ["a private key", "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEEIA\n-----END EC PRIVATE KEY-----"],
    ["a JSON web token", "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhZ2VudCJ9.c2lnbmF0dXJlLW9mLWl0"],
    ["a token of Vault", "hvs.CAESIJ2mB8Qe0yHq5o1rKX3uJA"],
  ])("by its form alone: %s", (_, secret) => {
    expect(hideSecrets(secret)).toBe("•••");
  });
});

it.each([
  "consul-1  10.1.0.10:8300  9f1c2e3a-1111-4222-8333-444455556666  leader  true",
  "http://10.1.0.10:8500/v1/kv/ops@example",
  "token-service-1  10.1.0.10:8301  alive",
  "ssh://git@git.example.net/ops",
  "consul members -token <token> -detailed",
  "ENV CONSUL_HTTP_TOKEN_FILE /run/secrets/token",
  "encrypt_verify_incoming = true",
  "encrypt_key_file = /etc/serf/key",
  "secretName: consul-gossip",
  'resource "kubernetes_secret" "consul-gossip-key" {',
  'encrypt = "{{ vault_gossip_key }}"',
  "CONSUL_HTTP_TOKEN=$TOKEN consul members",
  "token_path = /var/run/secrets/token",
  "password: /run/secrets/db",
  "tests pass: 14 of 20, compass=north",
  "cannot read secret: it isn't a file",
  "cannot write out/tokens: there is no permission to do so",
  "digest d41d8cd98f00b204e9800998ecf8427e",
  "test/fixtures/cases/text/runbook-of-two-sides/a.txt, line 4",
  "ip-10-1-0-10.eu-west-1.compute.internal  10.1.0.10:8301  alive",
])("what is no secret stays: %s", (text) => {
  expect(hideSecrets(text)).toBe(text);
});

it("a setting is secret by its name", () => {
  expect(["encrypt", "tokens.default_token", "secret_id", "rpc_auth"].filter(isSecretName)).toHaveLength(4);
  expect(["encrypt_verify_outgoing", "token_ttl", "node_name", "retry_join"].filter(isSecretName)).toEqual(
    [],
  );
});

itInLongRun("time grows with the text, not with its square", () => {
  for (const word of ["abc.def-ghi_token", "token ", "password:\n ", "tokens {", "%2B", "token = <<A\n"]) {
    const words = word.repeat(60_000);
    expect(hideSecrets(words).length).toBeLessThanOrEqual(words.length);
  }
});

it.each(["ab/c@tail9", "a@b/tail9", "a-b/c.d!", "12@3/4"])(
  "hides all of the password %s in a URL",
  (password) => {
    expect(hideSecrets(`url=s3://u:${password}@host/b`)).toBe("url=s3://u:•••@host/b");
  },
);

it("hides all of a secret that begins with another, also when it is cut off", () => {
  const hide = hideSecretsOf(['token = "hunter2abc"', 'token = "hunter2abc-tail end"']);
  expect(hide("got hunter2abc-tail end")).toBe("got •••");
  expect(hide("got hunter2abc-ta")).toBe("got •••");
});
