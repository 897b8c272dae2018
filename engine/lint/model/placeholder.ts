/**
 * Recognizes placeholders: template tags, shell variables, `_name_`, `<name>`, a bare ALL_CAPS word. Such a
 * value is unknown and equal to nothing, not even to the same text in another file: one template serves many
 * hosts.
 */

const TAGS: readonly RegExp[] = [
  /[$%#]\{/, // ${x}  %{if}  #{x}
  /\$\(/, // $(POD_IP)
  /\$[A-Za-z_]/, // $RETRY_JOINS
  /\$\d/, // $1 of a script
  /%[A-Za-z][A-Za-z0-9_]*%/, // %NODE%
  /%\([A-Za-z]\w*\)[#+-]?[\d.]*[a-z]/, // %(ENV_NODE)s  %(process_num)02d of supervisord
  /<%|%>|\{%|\{#|\[\[/, // <%= x %>  {% if %}  [[ x ]]
  /@@?[A-Za-z][A-Za-z0-9_.-]*@/, // @X@  @@X@@
  /<[A-Za-z_][^<>]*>/, // <node name>
  /##[A-Za-z]\w*##/, // ##X##
  /__[A-Za-z][A-Za-z0-9_]*__/, // __X__
  /^_[A-Za-z][A-Za-z0-9_.-]*_(?::\d+)?$/, // _encrypt_
  /\(\([^()]*\)\)/, // ((x))
  /\{_{0,2}[A-Z][A-Z0-9_-]+\}|\[_{0,2}[A-Z][A-Z0-9_-]+\]/, // {_KEY_}  [KEY]
  /`/, // `hostname`, or the first word of `hostname -i`
];

const SOCKADDR = /^\{\{\s*(?:Get|"|`)/;

/**
 * Whether any part of the text is filled in later. A go-sockaddr template is not: the agent itself reads it.
 */
export function hasPlaceholder(text: string): boolean {
  if (!/[$%#{<@_([`]/.test(text)) return false;
  const rest = text.replace(/\{\{[^{}]*\}\}/g, (tag) => (SOCKADDR.test(tag) ? "" : "{{"));
  return rest.includes("{{") || TAGS.some((tag) => tag.test(rest));
}

/** `{{ GetPrivateIP }}`, `{{ GetInterfaceIP "eth0" }}`. Source: hashicorp/go-sockaddr/template. */
export function isSockaddrTemplate(text: string): boolean {
  return SOCKADDR.test(text.trim());
}

/**
 * Whether the text is a word to be replaced, where an address, number or key is expected: `IP_ADDRESS`,
 * `server_ip`.
 */
export function isPlaceholderAddress(text: string): boolean {
  if (/^[\d.:]*$/.test(text)) return false;
  return (
    hasPlaceholder(text) ||
    /^[A-Z][A-Z0-9_-]*(?::\d+)?$/.test(text) ||
    /^(?:\d+|[xX]{1,3}|[yY]|[zZ])(?:\.(?:\d+|[xX]{1,3}|[yY]|[zZ]|\*)){3}(?::\d+)?$/.test(text) ||
    /^your[-_]|[-_]here$|^(?:changeme|change-me|todo|tbd|replace[-_]?me)$/i.test(text) ||
    // `address of server 2`, or what is left of `<server ip>`.
    /^<\w|\w>$|^(?=.*\s)(?:[a-z\d]+\s+)*(?:ip|address|hostname)(?:\s+[a-z\d]+)*$/i.test(text) ||
    /^[a-z][a-z_]*_(?:ip|addr|address)(?::\d+)?$/.test(text)
  );
}

const TEMPLATE_PATH = /(?:^|\/)templates?\/|(?:^|[/._-])template[._-][^/]*$/i;
const FILLED_IN = /"(?:[A-Z_]*(?:IP|ADDR|ADDRESS|NODE_?NAME|HOST_?NAME)|[a-z_]+_ip)(?::\d+)?"/;

/** Whether a program replaces words in the file, as `sed s/PRIVATE_IP/…/` does. If so, bare words are placeholders. */
export function isFilledInLater(path: string, text: string): boolean {
  return TEMPLATE_PATH.test(path) || FILLED_IN.test(text);
}

/** Whether a name is a placeholder: `DATACENTER_NAME` is, `OSL` isn't. */
export function isPlaceholderName(text: string): boolean {
  return (
    hasPlaceholder(text) ||
    /^(?:[A-Z0-9]+_)*(?:DATACENTER|DATA_CENTER|DC|REGION|NAME|NODE|HOST|HOSTNAME|NODENAME|PLACEHOLDER|REPLACE|VALUE|TODO)(?:_[A-Z0-9]+)*$/.test(
      text,
    ) ||
    /^(?:changeme|change-me|todo|tbd|replace[-_]?me)$|^your[-_]|[-_]here$/i.test(text)
  );
}
