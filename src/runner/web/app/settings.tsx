import { useState } from "preact/hooks";
import { parseValue } from "../../../kubernetes/cluster/manifests/documents.ts";
import { stringifyYaml } from "../../../kubernetes/cluster/manifests/yaml.ts";
import type { Scenario } from "../../../engine/harness/scenario.ts";
import { editablePartsOf, type Path } from "../scenario-parts.ts";

interface Properties {
  readonly scenario: Scenario;
  readonly onEdit: (path: Path, value: unknown) => void;
}

/** Shows any manifest or setting of a scenario as YAML, to be edited. */
export function Settings({ scenario, onEdit }: Properties) {
  const parts = editablePartsOf(scenario);
  const [chosen, setChosen] = useState(0);
  const [texts, setTexts] = useState<Readonly<Record<number, string>>>({});
  const [parseError, setParseError] = useState<string | null>(null);
  const part = parts[chosen]!;
  const onInput = (text: string) => {
    setTexts({ ...texts, [chosen]: text });
    try {
      onEdit(part.path, parseValue(text));
      setParseError(null);
    } catch (error) {
      setParseError((error as Error).message);
    }
  };
  return (
    <details class="settings">
      <summary>Manifests and settings</summary>
      <select
        aria-label="What to edit"
        value={chosen}
        onChange={({ currentTarget }) => setChosen(Number(currentTarget.value))}
      >
        {parts.map(({ title }, i) => (
          <option key={title} value={i}>
            {title}
            {i in texts ? " (edited)" : ""}
          </option>
        ))}
      </select>
      <textarea
        aria-label={part.title}
        spellcheck={false}
        rows={12}
        value={texts[chosen] ?? stringifyYaml(part.value)}
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
      />
      {parseError !== null && <pre class="violated">{parseError}</pre>}
    </details>
  );
}
