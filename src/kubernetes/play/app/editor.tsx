import { useState } from "preact/hooks";
import { EXAMPLES } from "../examples.ts";

/** An editor for manifests, which the user can then apply to the cluster. */
export function Editor({ onApply }: { readonly onApply: (text: string) => void }) {
  const [text, setText] = useState(Object.values(EXAMPLES)[0]!);
  return (
    <details class="editor" open={innerWidth > 900}>
      <summary>Apply a manifest</summary>
      <div>
        <select
          aria-label="An example to begin with"
          onChange={(event) => setText(EXAMPLES[event.currentTarget.value]!)}
        >
          {Object.keys(EXAMPLES).map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        <button type="button" onClick={() => onApply(text)}>
          Apply
        </button>
      </div>
      <textarea
        aria-label="editor.yaml"
        spellcheck={false}
        rows={14}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </details>
  );
}
