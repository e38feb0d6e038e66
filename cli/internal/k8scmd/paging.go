//go:build !nok8s

package k8scmd

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/session"
)

// adviseOnMemory says beforehand that a rank's share is unlikely to fit into its pod. If paging
// would help, it leaves that advice on the pods, because one that is killed can give none.
func (e *env) adviseOnMemory(p *session.Plan, r *k8sRelease, all map[string]any) {
	ranks, _ := k8s.Get(all, "ranks").(int64)
	room := footprint.Room{
		Shares: max(min(int(ranks), p.MostRegions()), 1),
		Pages:  p.Spec.Values.IsOn(setting.Paging),
	}
	if limit, err := resource.ParseQuantity(fmt.Sprint(k8s.Get(all, "resources.limits.memory"))); err == nil {
		room.Free = uint64(max(limit.Value(), 0))
		if text := room.Shortage(p.Program); text != "" {
			e.Notify("in each pod, " + text)
		}
	}
	advice := footprint.PagingAdvice(footprint.Saving(p.Program)/uint64(room.Shares), room.Free)
	if advice != "" && !room.Pages {
		key := "podAnnotations." + strings.ReplaceAll(study.MemoryAdvice, ".", `\.`)
		k8s.Set(r.Values, key, "for k8s run, "+strings.TrimPrefix(advice, "; "))
	}
}
