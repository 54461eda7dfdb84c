/** Formats messages of Redis's protocol for people: commands, and answers without their lengths. */
export function formatRedisMessage(text: string): string {
  const words: string[] = [];
  const lines = text.split("\r\n");
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i]!;
    if (/^(\$-1|\*-1|_)$/.test(line)) words.push("nothing");
    else if (/^\$\d+$/.test(line)) words.push(lines[++i] ?? "");
    else if (!/^[*%~>]\d+$/.test(line)) words.push(line.replace(/^[+:,-]/, ""));
  }
  return words.join(" ");
}
