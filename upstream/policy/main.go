// Command policy writes the table of the roles and bindings that an API server creates when it starts.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"sort"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"
)

const (
	file   = "../models/apiserver/authorization/policy.generated.ts"
	header = "// Written by upstream/policy from Kubernetes 1.36.3. Do not edit; see its README.\n"
)

func main() {
	var lines []string
	lines = append(lines, linesOf("ClusterRole", append(bootstrappolicy.ClusterRoles(), bootstrappolicy.ControllerRoles()...))...)
	lines = append(lines, linesOf("ClusterRoleBinding", append(bootstrappolicy.ClusterRoleBindings(), bootstrappolicy.ControllerRoleBindings()...))...)
	for _, roles := range bootstrappolicy.NamespaceRoles() {
		lines = append(lines, linesOf("Role", roles)...)
	}
	for _, bindings := range bootstrappolicy.NamespaceRoleBindings() {
		lines = append(lines, linesOf("RoleBinding", bindings)...)
	}
	sort.Strings(lines)
	text := fmt.Sprintf("%sexport const POLICY = `\n%s\n`;\n", header, strings.Join(lines, "\n"))
	must(os.WriteFile(file, []byte(text), 0o644))
}

// linesOf has one line of JSON for each object, without the label and the annotation that all of them have.
func linesOf[T any](kind string, objects []T) (lines []string) {
	for i := range objects {
		object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&objects[i])
		must(err)
		metadata := object["metadata"].(map[string]any)
		remove(metadata, "labels", "kubernetes.io/bootstrapping")
		remove(metadata, "annotations", "rbac.authorization.kubernetes.io/autoupdate")
		line, err := json.Marshal([]any{kind, object})
		must(err)
		lines = append(lines, string(line))
	}
	return lines
}

func remove(metadata map[string]any, field, key string) {
	entries, _ := metadata[field].(map[string]any)
	if _, found := entries[key]; !found {
		panic(fmt.Sprintf("%v has no %s", metadata["name"], key))
	}
	delete(entries, key)
	if len(entries) == 0 {
		delete(metadata, field)
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
