// Kubernetes' own end-to-end tests as a program. run.ts starts it.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	"k8s.io/kubernetes/test/e2e"
	"k8s.io/kubernetes/test/e2e/framework"
	"k8s.io/kubernetes/test/e2e/framework/testfiles"
	manifests "k8s.io/kubernetes/test/e2e/testing-manifests"
	"k8s.io/kubernetes/test/fixtures"

	_ "k8s.io/kubernetes/test/e2e/apimachinery"
	_ "k8s.io/kubernetes/test/e2e/apps"
	_ "k8s.io/kubernetes/test/e2e/architecture"
	_ "k8s.io/kubernetes/test/e2e/auth"
	_ "k8s.io/kubernetes/test/e2e/dra"
	_ "k8s.io/kubernetes/test/e2e/framework/node/init"
	_ "k8s.io/kubernetes/test/e2e/instrumentation"
	_ "k8s.io/kubernetes/test/e2e/kubectl"
	_ "k8s.io/kubernetes/test/e2e/network"
	_ "k8s.io/kubernetes/test/e2e/node"
	_ "k8s.io/kubernetes/test/e2e/scheduling"
	_ "k8s.io/kubernetes/test/e2e/storage"
)

var (
	resultsFile = flag.String("results", "", "a file to which each test appends its result, as a line of JSON")
	testTimeout = flag.Duration("test-timeout", 12*time.Minute, "a test that takes longer fails")
)

type result struct {
	Name    string  `json:"name"`
	File    string  `json:"file"`
	State   string  `json:"state"`
	Seconds float64 `json:"seconds"`
	Failure string  `json:"failure,omitempty"`
	Log     string  `json:"log,omitempty"`
}

func record(report ginkgo.SpecReport) {
	// A test that is not selected has not started. One that skips itself has.
	if report.State == types.SpecStatePending || report.State == types.SpecStateSkipped && report.Failure.IsZero() {
		return
	}
	line := result{Name: report.FullText(), File: report.LeafNodeLocation.FileName, State: report.State.String(), Seconds: report.RunTime.Seconds()}
	if !report.Failure.IsZero() {
		line.Failure = report.Failure.Message + "\n" + report.Failure.Location.String()
		line.Log = report.CapturedGinkgoWriterOutput
	}
	file, err := os.OpenFile(*resultsFile, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	framework.ExpectNoError(err)
	defer file.Close()
	framework.ExpectNoError(json.NewEncoder(file).Encode(line))
}

// Many tests wait for a quarter of an hour before they give up. Only those that take a context can be interrupted.
func withTimeout(node types.NodeType, _ ginkgo.Offset, text string, args []any) (string, []any, []error) {
	for _, arg := range args {
		if _, takesContext := arg.(func(context.Context)); takesContext && node == types.NodeTypeIt {
			return text, append(args, ginkgo.NodeTimeout(*testTimeout)), nil
		}
	}
	return text, args, nil
}

func main() {
	testing.Init()
	framework.RegisterCommonFlags(flag.CommandLine)
	framework.RegisterClusterFlags(flag.CommandLine)
	flag.Parse()
	testfiles.AddFileSource(manifests.GetE2ETestingManifestsFS())
	testfiles.AddFileSource(fixtures.GetTestFixturesFS())
	ginkgo.AddTreeConstructionNodeArgsTransformer(withTimeout)
	framework.AfterReadingAllFlags(&framework.TestContext)
	// Not earlier: the line above previews all tests, and a preview reports each as passed.
	ginkgo.ReportAfterEach(record)
	testing.Main(regexp.MatchString, []testing.InternalTest{{Name: "E2E", F: e2e.RunE2ETests}}, nil, nil)
}
