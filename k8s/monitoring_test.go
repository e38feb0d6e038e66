package k8s

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestMonitoringUsesMetricsThatExist(t *testing.T) {
	var source strings.Builder
	for _, file := range must(filepath.Glob("../internal/server/*.go")) {
		if !strings.HasSuffix(file, "_test.go") {
			source.Write(must(os.ReadFile(file)))
		}
	}
	exists := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?:\.gauge\("|\.counter\("|Name: "simnode_)(\w+)"`).FindAllStringSubmatch(source.String(), -1) {
		exists["simnode_"+m[1]] = true
	}
	for _, file := range []string{"monitoring/alerts.yaml", "monitoring/dashboard.json"} {
		used := regexp.MustCompile(`simnode_\w+`).FindAllString(must(files{}.Get(file)), -1)
		if len(used) == 0 {
			t.Errorf("%s uses no metric", file)
		}
		for _, name := range used {
			if !exists[strings.TrimSuffix(name, "_bucket")] {
				t.Errorf("%s: nodes have no metric %s", file, name)
			}
		}
	}
}

func TestChartCarriesRulesAndDashboard(t *testing.T) {
	objects := byID(must(fromFile("testdata/operator.yaml").Objects()))
	rules := must(fromYAML(must(files{}.Get("monitoring/alerts.yaml"))))
	wantJSON(t, objects["PrometheusRule/sim"], "spec", string(must(json.Marshal(rules))))
	wantJSON(t, objects["PodMonitor/sim"], "metadata.labels.team", `"b"`)
	if endpoints := string(must(json.Marshal(Get(objects["PodMonitor/sim"], "spec")))); !strings.Contains(endpoints, `"replacement":"cluster","targetLabel":"shape"`) {
		t.Errorf("the rules need the label shape: %s", endpoints)
	}
	wantJSON(t, objects["StatefulSet/sim"], "metadata.labels.team", `"a"`)
	if dashboard := Get(objects["ConfigMap/sim-dashboard"], `data.simnode\.json`).(string); !json.Valid([]byte(dashboard)) {
		t.Errorf("the dashboard is not JSON:\n%s", dashboard)
	}
}

func TestAlertsFire(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is not installed")
	}
	if out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", "testdata/alerts_test.yaml").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
