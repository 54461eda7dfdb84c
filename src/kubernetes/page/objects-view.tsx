import { useState } from "preact/hooks";
import { manifestLabel } from "../../runner/web/scenario-parts.ts";
import { stringifyYaml } from "../cluster/manifests/yaml.ts";
import type { ObjectLine } from "./objects.ts";

/** Lists Kubernetes objects below their owners. Each shows the columns of `kubectl get`, and its YAML on request. */
export function ObjectsView({ lines }: { readonly lines: readonly ObjectLine[] }) {
  return (
    <ul class="objects" aria-label="Objects">
      {lines.map((line) => (
        <ObjectItem key={manifestLabel(line.object)} {...line} />
      ))}
    </ul>
  );
}

function ObjectItem({ object, depth, isNamed, figures }: ObjectLine) {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <li class={isNamed ? "named" : ""} style={{ marginLeft: `${depth * 16}px` }}>
      <details onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
        <summary>
          <b>{manifestLabel(object)?.replace(" default/", " ")}</b>{" "}
          {figures.map(([column, value]) => (
            <span key={column} class="figure">
              <small>{column}</small> {value}{" "}
            </span>
          ))}
        </summary>
        {isOpen && <pre>{stringifyYaml(object)}</pre>}
      </details>
    </li>
  );
}
