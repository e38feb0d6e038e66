package queues

import "github.com/simnode/simnode/platform"

// A process may give a porter a command and go on at once. This file ends the run where it has then
// gone on without its item, or has left with one that the buffer had no room for. A command with a
// patience is meant to fail now and then.

func (o *porter) findUnawaited(put, get *platform.Member, attention *platform.Attention) {
	lacksPatience := func(u platform.Use) bool { return !u.Has("patience") }
	unawaited := attention.Unawaited(get, lacksPatience)
	if unawaited != nil {
		o.failAtLateGets(unawaited, put)
	} else {
		unawaited = attention.Unawaited(put, lacksPatience)
	}
	if unawaited == nil || !o.slot.Removes() || o.slot.Uses("cancel") {
		return
	}
	// Only the buffer knows whether it has served the errand by now.
	abandon := platform.DefineRequest(o.slot, "abandon", func(p *platform.Platform, by bufferUser) {
		b := o.bufferIn(p.Template())
		if b != nil && (b.findErrand(p, putting, by) >= 0 || b.findErrand(p, getting, by) >= 0) {
			unawaited.FailAsLeft(p, "cancel")
		}
	})
	o.abandon = func(p *platform.Platform) {
		if owner := o.state.Of(p).Owner; owner != 0 && unawaited.IsLeft(p) {
			abandon.Send(p, owner, bufferUser{p.ID(), o.number})
		}
	}
}

func (o *porter) failAtLateGets(gets *platform.Unawaited, put *platform.Member) {
	// The porter's state does not tell a get from a put, which may well take its time.
	isGetting := func(p *platform.Platform) bool { return o.state.Of(p).Owner != 0 && !put.Used() }
	gets.MustBeServed(isGetting, o.For+" had nothing for this get")
	o.got.Listen(o.slot, func(p *platform.Platform, news *porterNews) {
		if news.Waited > 0 {
			gets.FailIfPassed(p)
		}
	})
}
