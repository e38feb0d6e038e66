// PHOLD as in phold_bench_test.go, on the core of ns-3 with its fastest scheduler.
// Arguments: entities, simulated seconds. It prints the events a second.
#include <ns3/nstime.h>
#include <ns3/object-factory.h>
#include <ns3/simulator.h>

#include <chrono>
#include <cmath>
#include <iostream>
#include <vector>

struct Entity {
  uint64_t stream, count;

  double uniform() { // SplitMix64
    uint64_t z = stream += 0x9e3779b97f4a7c15;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    return ((z ^ z >> 31) >> 11) * 0x1p-53;
  }
};

static std::vector<Entity> entities;

static void hold(uint32_t self) {
  Entity &e = entities[self];
  e.count++;
  uint32_t to = e.uniform() < 0.5 ? e.uniform() * entities.size() : self;
  int64_t delay = 1e8 - 9e8 * std::log(1 - e.uniform());
  ns3::Simulator::ScheduleWithContext(to, ns3::NanoSeconds(delay), hold, to);
}

int main(int, char **args) {
  ns3::Simulator::SetScheduler(ns3::ObjectFactory("ns3::PriorityQueueScheduler"));
  entities.resize(std::stoul(args[1]));
  for (uint32_t i = 0; i < entities.size(); i++) {
    entities[i].stream = i;
    hold(i);
  }
  ns3::Simulator::Stop(ns3::Seconds(std::stod(args[2])));
  auto begun = std::chrono::steady_clock::now();
  ns3::Simulator::Run();
  std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
  std::cout << ns3::Simulator::GetEventCount() / took.count();
}
