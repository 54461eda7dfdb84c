// Command types writes the tables of Kubernetes' built-in types and resources that seatrial has in TypeScript. The names, numbers and
// patch strategies of fields come from the Go structs, everything else from the documents that Kubernetes publishes beside them.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"sort"
	"strconv"
	"strings"

	apiextensions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes/scheme"
	apiregistration "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	metrics "k8s.io/metrics/pkg/apis/metrics/v1beta1"
)

const header = "// Written by upstream/types from Kubernetes 1.36.3. Do not edit; see its README.\n"

// The versions of groups that a server has without further settings, and that of the metrics server.
var served = regexp.MustCompile(`^v\d+$|^metrics.k8s.io/v1beta1$|/v\d+$`)

func main() {
	documents := kubernetes()
	models := modelsIn(filepath.Join(documents, "openapi-spec/v3"))
	must(apiextensions.AddToScheme(scheme.Scheme))
	must(apiregistration.AddToScheme(scheme.Scheme))
	must(metrics.AddToScheme(scheme.Scheme))
	w := &writer{models: models, seen: map[reflect.Type]bool{}, kinds: map[reflect.Type]string{}}
	for gvk, t := range scheme.Scheme.AllKnownTypes() {
		version := gvk.GroupVersion().String()
		if !served.MatchString(version) || strings.HasSuffix(gvk.Kind, "List") || strings.HasSuffix(gvk.Kind, "Options") || gvk.Kind == "WatchEvent" {
			continue
		}
		w.kinds[t] = version
	}
	roots := []reflect.Type{}
	for t := range w.kinds {
		roots = append(roots, t)
	}
	sort.Slice(roots, func(i, j int) bool {
		return roots[i].String()+roots[i].PkgPath() < roots[j].String()+roots[j].PkgPath()
	})
	for _, t := range append(roots, typeOf[metav1.DeleteOptions](), typeOf[metav1.ListMeta](), typeOf[metav1.PartialObjectMetadata](), typeOf[metav1.Status]()) {
		w.visit(t)
	}
	top := "../models/machinery/types/"
	write(top+"core.generated.ts", "CORE", w.sections(func(name string) bool { return name == "meta.v1" || name == "core.v1" }))
	write(top+"groups.generated.ts", "GROUPS", w.sections(func(name string) bool { return name != "meta.v1" && name != "core.v1" }))
	discovery := filepath.Join(documents, "discovery")
	table := append(coreResources(filepath.Join(discovery, "api__v1.json")), resources(filepath.Join(discovery, "aggregated_v2.json"))...)
	write("../src/kubernetes/cluster/http/discovery/table.generated.ts", "TABLE", table)
}

func typeOf[T any]() reflect.Type { return reflect.TypeOf((*T)(nil)).Elem() }

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func kubernetes() string {
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").Output()
	must(err)
	return filepath.Join(strings.TrimSpace(string(out)), "api")
}

func write(path, name string, lines []string) {
	text := strings.Join(lines, "\n")
	if strings.Contains(text, "`") || strings.Contains(text, "${") || strings.Contains(text, "\\") {
		panic("the table needs escapes")
	}
	must(os.MkdirAll(filepath.Dir(path), 0o755))
	must(os.WriteFile(path, []byte(fmt.Sprintf("%sexport const %s = `\n%s\n`;\n", header, name, text)), 0o644))
}

// ---- The models of OpenAPI

type model map[string]any

func modelsIn(folder string) map[string]model {
	found := map[string]model{}
	files, err := filepath.Glob(filepath.Join(folder, "*.json"))
	must(err)
	for _, file := range files {
		content, err := os.ReadFile(file)
		must(err)
		var document struct {
			Components struct{ Schemas map[string]model }
		}
		must(json.Unmarshal(content, &document))
		for name, one := range document.Components.Schemas {
			found[name] = one
		}
	}
	return found
}

func (m model) property(name string) model {
	properties, _ := m["properties"].(map[string]any)
	property, _ := properties[name].(map[string]any)
	return property
}

func (m model) requires(name string) bool {
	required, _ := m["required"].([]any)
	for _, one := range required {
		if one == name {
			return true
		}
	}
	return false
}

// ---- The structs

type writer struct {
	models map[string]model
	kinds  map[reflect.Type]string
	seen   map[reflect.Type]bool
	lines  map[string][]string
}

type named interface{ OpenAPIModelName() string }

func modelName(t reflect.Type) string {
	if one, ok := reflect.New(t).Interface().(named); ok {
		return one.OpenAPIModelName()
	}
	// The aggregator and the metrics server.
	return "io.k8s." + strings.TrimPrefix(strings.ReplaceAll(t.PkgPath(), "/", "."), "k8s.io.") + "." + t.Name()
}

// The section of a struct, such as core.v1.
func section(t reflect.Type) string {
	parts := strings.Split(t.PkgPath(), "/")
	return strings.Join(parts[len(parts)-2:], ".")
}

func (w *writer) visit(t reflect.Type) {
	if w.seen[t] {
		return
	}
	w.seen[t] = true
	if w.lines == nil {
		w.lines = map[string][]string{}
	}
	one := w.models[modelName(t)]
	marks := ""
	if w.kinds[t] != "" || hasTypeMeta(t) {
		marks += " kind"
	}
	if one["x-kubernetes-map-type"] == "atomic" {
		marks += " atomic"
	}
	fields := []string{}
	last := 0
	for i := 0; i < t.NumField(); i++ {
		field := t.Field(i)
		if field.Type == typeOf[metav1.TypeMeta]() {
			continue
		}
		name := strings.Split(field.Tag.Get("json"), ",")[0]
		if name == "-" || field.PkgPath != "" {
			continue
		}
		number := ""
		if tag := strings.Split(field.Tag.Get("protobuf"), ","); len(tag) > 1 {
			n, err := strconv.Atoi(tag[1])
			must(err)
			if n != last+1 {
				number = fmt.Sprintf("%d:", n)
			}
			last = n
		}
		if name == "" {
			w.visit(deref(field.Type))
			fields = append(fields, number+"..."+w.reference(deref(field.Type), t))
			continue
		}
		property := one.property(name)
		required := ""
		if one.requires(name) {
			required = "!"
		}
		fields = append(fields, number+name+required+omission(field)+" "+w.fieldType(field, property, t)+defaultOf(property))
	}
	w.lines[section(t)] = append(w.lines[section(t)], t.Name()+marks+": "+strings.Join(fields, ", "))
}

// When Go leaves a field out of JSON: "+" never, "*" if it is its type's zero value (omitzero), else if it is empty (omitempty).
func omission(field reflect.StructField) string {
	tag := field.Tag.Get("json")
	switch {
	case strings.Contains(tag, ",omitzero"):
		return "*"
	case strings.Contains(tag, ",omitempty"):
		return ""
	}
	return "+"
}

func hasTypeMeta(t reflect.Type) bool {
	field, ok := t.FieldByName("TypeMeta")
	return ok && field.Anonymous
}

func deref(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

func defaultOf(property model) string {
	switch value := property["default"].(type) {
	case string:
		if value != "" {
			return "=" + value
		}
	case float64:
		if value != 0 {
			return fmt.Sprintf("=%v", value)
		}
	}
	return ""
}

// The type of a field with its list type, and with its patch strategy if that does not follow from the list type.
func (w *writer) fieldType(field reflect.StructField, property model, owner reflect.Type) string {
	t := deref(field.Type)
	strategy, key := field.Tag.Get("patchStrategy"), field.Tag.Get("patchMergeKey")
	expected, text := "", ""
	switch {
	case basic(t) == "" && t.Kind() == reflect.Slice:
		keys := ""
		switch property["x-kubernetes-list-type"] {
		case "set":
			keys, expected = "=", "merge/"
		case "map":
			names := []string{}
			for _, one := range property["x-kubernetes-list-map-keys"].([]any) {
				names = append(names, one.(string))
			}
			keys, expected = strings.Join(names, "+"), "merge/"+names[0]
		}
		text = "[" + keys + "]" + w.plain(t.Elem(), owner)
	case t.Kind() == reflect.Map && property["x-kubernetes-map-type"] == "atomic":
		text = "map[=]" + w.plain(t.Elem(), owner)
	default:
		text = w.plain(t, owner)
		if field.Type.Kind() == reflect.Pointer {
			text += "?"
		}
	}
	actual := ""
	if strategy != "" {
		actual = strategy + "/" + key
	}
	if actual == expected {
		return text
	}
	return text + "~" + actual
}

var basics = map[reflect.Type]string{
	typeOf[metav1.Time]():                                "Time",
	typeOf[metav1.MicroTime]():                           "MicroTime",
	typeOf[metav1.Duration]():                            "Duration",
	typeOf[resource.Quantity]():                          "Quantity",
	typeOf[intstr.IntOrString]():                         "IntOrString",
	typeOf[runtime.RawExtension]():                       "any",
	typeOf[metav1.FieldsV1]():                            "any",
	typeOf[apiextensions.JSON]():                         "any",
	typeOf[apiextensions.JSONSchemaPropsOrArray]():       "any",
	typeOf[apiextensions.JSONSchemaPropsOrBool]():        "any",
	typeOf[apiextensions.JSONSchemaPropsOrStringArray](): "any",
	typeOf[[]byte]():                                     "bytes",
}

func basic(t reflect.Type) string {
	if name, ok := basics[t]; ok {
		return name
	}
	switch t.Kind() {
	case reflect.String, reflect.Bool, reflect.Int32, reflect.Int64, reflect.Float64:
		return t.Kind().String()
	}
	return ""
}

func (w *writer) plain(t reflect.Type, owner reflect.Type) string {
	t = deref(t)
	if name := basic(t); name != "" {
		return name
	}
	switch t.Kind() {
	case reflect.Slice:
		return "[]" + w.plain(t.Elem(), owner)
	case reflect.Map:
		return "map[]" + w.plain(t.Elem(), owner)
	case reflect.Struct:
		w.visit(t)
		return w.reference(t, owner)
	}
	panic(fmt.Sprintf("%v in %v", t, owner))
}

// The name of a struct, with its section unless that is the owner's.
func (w *writer) reference(t reflect.Type, owner reflect.Type) string {
	if section(t) == section(owner) {
		return t.Name()
	}
	return section(t) + "." + t.Name()
}

func (w *writer) sections(wanted func(string) bool) []string {
	lines := []string{}
	names := []string{}
	for name := range w.lines {
		names = append(names, name)
	}
	sort.Strings(names)
	for _, name := range names {
		if !wanted(name) {
			continue
		}
		prefix, group := "", ""
		for t := range w.seen {
			if section(t) != name {
				continue
			}
			prefix = strings.TrimSuffix(modelName(t), "."+t.Name())
			if w.kinds[t] != "" {
				group = " " + w.kinds[t]
			}
		}
		own := w.lines[name]
		sort.Strings(own)
		lines = append(lines, "# "+name+" "+prefix+group)
		lines = append(lines, own...)
	}
	return lines
}

// ---- The resources

type kind struct{ Group, Version, Kind string }

func (k kind) String() string {
	if k.Version == "" {
		return k.Kind
	}
	return k.Group + "/" + k.Version + "/" + k.Kind
}

func line(name, singular, scope string, of kind, verbs, shortNames, categories, subresources []string) string {
	parts := []string{name, singular, scope, of.String(), strings.Join(verbs, "+"), strings.Join(shortNames, "+"), strings.Join(categories, "+")}
	return strings.ReplaceAll(strings.Join(append(parts, subresources...), ","), "create+delete+deletecollection+get+list+patch+update+watch", "*")
}

func subresource(name string, of kind, verbs []string) string {
	return name + " " + of.String() + " " + strings.Join(verbs, "+")
}

// The core group is published in the plain form only, in which subresources are entries of their own.
func coreResources(path string) []string {
	content, err := os.ReadFile(path)
	must(err)
	var document struct {
		Resources []struct {
			Name, SingularName, Group, Version, Kind string
			Namespaced                               bool
			Verbs, ShortNames, Categories            []string
		}
	}
	must(json.Unmarshal(content, &document))
	lines := []string{"# v1"}
	for _, one := range document.Resources {
		if strings.Contains(one.Name, "/") {
			continue
		}
		subresources := []string{}
		for _, sub := range document.Resources {
			if name, ok := strings.CutPrefix(sub.Name, one.Name+"/"); ok {
				subresources = append(subresources, subresource(name, kind{sub.Group, sub.Version, sub.Kind}, sub.Verbs))
			}
		}
		scope := map[bool]string{true: "Namespaced", false: "Cluster"}[one.Namespaced]
		lines = append(lines, line(one.Name, one.SingularName, scope, kind{Kind: one.Kind}, one.Verbs, one.ShortNames, one.Categories, subresources))
	}
	return lines
}

func resources(path string) []string {
	content, err := os.ReadFile(path)
	must(err)
	var document struct {
		Items []struct {
			Metadata struct{ Name string }
			Versions []struct {
				Version   string
				Resources []struct {
					Resource, SingularResource, Scope string
					ResponseKind                      kind
					Verbs, ShortNames, Categories     []string
					Subresources                      []struct {
						Subresource  string
						ResponseKind kind
						Verbs        []string
					}
				}
			}
		}
	}
	must(json.Unmarshal(content, &document))
	lines := []string{}
	for _, group := range document.Items {
		for _, version := range group.Versions {
			name := strings.TrimPrefix(group.Metadata.Name+"/"+version.Version, "/")
			if !served.MatchString(name) {
				continue
			}
			lines = append(lines, "# "+name)
			for _, one := range version.Resources {
				subresources := []string{}
				for _, sub := range one.Subresources {
					subresources = append(subresources, subresource(sub.Subresource, sub.ResponseKind, sub.Verbs))
				}
				lines = append(lines, line(one.Resource, one.SingularResource, one.Scope, one.ResponseKind, one.Verbs, one.ShortNames, one.Categories, subresources))
			}
		}
	}
	return lines
}
