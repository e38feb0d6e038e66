//go:build linux

package hosttest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"
)

// slowSwitch is an Ethernet switch that replaces the bridge. It delays every frame and drops some.
// It runs in this process, so it works even if the kernel can do neither. Each port is a TAP device
// of a host.
type slowSwitch struct {
	delay time.Duration
	// loss is the fraction of frames that is dropped.
	loss  float64
	ports []*port

	// carried counts all frames, and lost counts the dropped ones among them.
	carried, lost atomic.Int64
	// took is the time that all frames have spent in the switch, in nanoseconds.
	took atomic.Int64

	mu sync.Mutex
	// at maps each learned Ethernet address to its port.
	at map[[6]byte]*port
}

type port struct {
	file *os.File
	out  chan delayed
}

type delayed struct {
	due   time.Time
	frame []byte
}

// queued is the capacity of a port's queue. As in any switch, further frames are dropped.
const queued = 4096

// newSlowHosts is like newHosts, but connects the hosts with a slowSwitch. It skips the test if the
// system has no TAP devices.
func newSlowHosts(t *testing.T, list []nodeSpec, delay time.Duration, loss float64) *hosts {
	t.Helper()
	s := &slowSwitch{delay: delay, loss: loss, at: map[[6]byte]*port{}}
	ctx, stop := context.WithCancel(context.Background())
	var all sync.WaitGroup
	h := makeHosts(t, list, func(h *hosts, i int) {
		file, err := openTAP(h.namespace(i))
		if err != nil {
			t.Skipf("this system has no TAP devices: %v", err)
		}
		s.ports = append(s.ports, &port{file, make(chan delayed, queued)})
		h.ip("link", "set", h.namespace(i), "netns", h.namespace(i), "name", "eth0")
	})
	h.netSwitch = s
	t.Cleanup(func() {
		stop()
		for _, p := range s.ports {
			_ = p.file.Close()
		}
		all.Wait()
	})
	for i, p := range s.ports {
		random := rand.New(rand.NewPCG(15, uint64(i)))
		all.Go(func() { s.receive(p, random) })
		all.Go(func() { s.deliver(ctx, p) })
	}
	return h
}

// openTAP creates a TAP device.
func openTAP(name string) (*os.File, error) {
	fd, err := syscall.Open("/dev/net/tun", syscall.O_RDWR|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("/dev/net/tun: %w", err)
	}
	var request struct {
		name  [syscall.IFNAMSIZ]byte
		flags uint16
		_     [22]byte
	}
	copy(request.name[:syscall.IFNAMSIZ-1], name)
	request.flags = syscall.IFF_TAP | syscall.IFF_NO_PI
	if _, _, e := syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), syscall.TUNSETIFF, uintptr(unsafe.Pointer(&request))); e != 0 {
		_ = syscall.Close(fd)
		return nil, fmt.Errorf("TUNSETIFF: %w", e)
	}
	return os.NewFile(uintptr(fd), name), nil
}

// receive forwards the frames from a port until it is closed.
func (s *slowSwitch) receive(from *port, random *rand.Rand) {
	buffer := make([]byte, 1<<16)
	for {
		n, err := from.file.Read(buffer)
		if err != nil {
			return
		}
		if n < 14 {
			continue
		}
		frame := append([]byte(nil), buffer[:n]...)
		for _, to := range s.targets(from, frame) {
			s.carried.Add(1)
			if random.Float64() < s.loss {
				s.lost.Add(1)
				continue
			}
			select {
			case to.out <- delayed{time.Now().Add(s.delay), frame}:
			default:
			}
		}
	}
}

// targets learns a frame's source address, and returns the ports to forward the frame to.
func (s *slowSwitch) targets(from *port, frame []byte) (list []*port) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.at[[6]byte(frame[6:])] = from
	if to := s.at[[6]byte(frame)]; to != nil && frame[0]&1 == 0 {
		return []*port{to}
	}
	for _, p := range s.ports {
		if p != from {
			list = append(list, p)
		}
	}
	return list
}

// deliver writes frames to the host when they are due, in order.
func (s *slowSwitch) deliver(ctx context.Context, p *port) {
	for {
		select {
		case <-ctx.Done():
			return
		case d := <-p.out:
			time.Sleep(time.Until(d.due))
			_, _ = p.file.Write(d.frame) // The host may be down.
			s.took.Add(int64(s.delay + time.Since(d.due)))
		}
	}
}

// shape limits the bandwidth of the hosts with tc, and returns a description of the limit.
func (h *hosts) shape() (how string) {
	h.t.Helper()
	for i := range h.list {
		if out, err := exec.Command("tc", "-n", h.namespace(i), "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", "4mbit", "burst", "2kb", "latency", "50ms").CombinedOutput(); err != nil {
			h.t.Skipf("this system shapes no traffic: %s", out)
		}
	}
	return "a line of 4 Mbit/s whose queue holds 50 ms"
}
