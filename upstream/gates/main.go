// Command gates writes the table of the feature gates that kube-apiserver knows, with their defaults.
package main

import (
	"fmt"
	"os"
	"sort"
	"strings"

	utilfeature "k8s.io/apiserver/pkg/util/feature"
	logsapi "k8s.io/component-base/logs/api/v1"
	metricsfeatures "k8s.io/component-base/metrics/features"

	// These register the gates of Kubernetes and of its libraries.
	_ "k8s.io/controller-manager/pkg/features/register"
	_ "k8s.io/kubernetes/pkg/features"
)

const (
	file   = "../src/kubernetes/serve/server/envtest/feature-gates.generated.ts"
	header = "// Written by upstream/gates from Kubernetes 1.36.3. Do not edit; see its README.\n"
	width  = 120
)

func main() {
	gates := utilfeature.DefaultMutableFeatureGate
	// kube-apiserver adds these when it starts.
	must(logsapi.AddFeatureGates(gates))
	must(metricsfeatures.AddFeatureGates(gates))
	names := map[bool][]string{}
	for name := range gates.GetAll() {
		names[gates.Enabled(name)] = append(names[gates.Enabled(name)], string(name))
	}
	text := fmt.Sprintf("%sexport const ON = `%s`;\n\nexport const OFF = `%s`;\n", header, wrap(names[true]), wrap(names[false]))
	must(os.WriteFile(file, []byte(text), 0o644))
}

// wrap sorts the names, and fills lines with them.
func wrap(names []string) string {
	sort.Strings(names)
	var lines []string
	for _, name := range names {
		if last := len(lines) - 1; last >= 0 && len(lines[last])+1+len(name) <= width {
			lines[last] += " " + name
		} else {
			lines = append(lines, name)
		}
	}
	return "\n" + strings.Join(lines, "\n") + "\n"
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
