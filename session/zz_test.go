package session
import ("testing";"encoding/json";"github.com/simnode/simnode/internal/edit";"github.com/simnode/simnode/models/platforms";"github.com/simnode/simnode/sim")
func BenchmarkZZ(b *testing.B){ for b.Loop(){ f:=&edit.File{Path:"/tmp/p/l.yaml",Models:[]sim.Model{platforms.Model()}}; d,_:=json.Marshal(f.Survey().Answer); if len(d)<100000 {b.Fatal(string(d))} } }
