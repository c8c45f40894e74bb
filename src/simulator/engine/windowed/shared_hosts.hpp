// The inputs that agents on shared hosts have in the current window, and the order in which these agents run.
//
// A message over the loopback can arrive in the window in which it was sent. So the agents of one host take turns: the
// one with the earliest input runs for a slice, which ends before any further message from that host can reach it.
// Other hosts cannot affect them within the window, so each host runs alone, with its agents in the cache.
//
// A pause, or the choice of a leader for a fault, suspends the window at that instant, so no result depends on its
// length. Compared with windows of one loopback latency, voting in a large group takes about half the time. Traffic
// with one input per agent and window, such as Raft's, takes up to 20% longer.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "core/assert.hpp"
#include "simulator/engine/event_queue.hpp"

namespace conclave {

class SharedHosts {
 public:
  struct Slice {
    AgentId agent;
    Time ends;
    /// The agent's occurrences in the whole window. The caller removes those before `ends`, and may add others.
    EventQueue& occurrences;
    /// The arrival keys (window_state.hpp) of the broadcasts that reach the agent in this slice.
    std::span<const std::uint64_t> arrivals;
  };

  /// `host_of` has the host of each agent. Requires a positive `loopback`.
  SharedHosts(std::span<const std::uint32_t> host_of, Duration loopback);

  bool is_shared(AgentId agent) const { return hosts_[places_[index(agent)].host].count > 1; }

  /// Begins a window. Requires that all inputs of the previous one have been handled.
  void open(Time begins) {
    CONCLAVE_ASSERT(active_.empty());
    begins_ = begins;
    keys_.clear();
  }
  /// Adds an occurrence in this window. Requires that it lies after all slices of its agent so far.
  void add(const QueueEntry& entry) { note_input(entry.agent, entry.time).occurrences.push(entry); }
  /// Sets the ascending arrival keys of an agent. Requires that no slice of this window has run yet.
  void set_arrivals(AgentId agent, std::span<const std::uint64_t> keys);

  /// Calls run(slice) until no input before `until` is left. `run` may add occurrences at the other agents of the same
  /// host, at least one loopback latency after their cause. It returns false to abandon the window.
  /// prefetch(agent, hosts_ahead) announces each agent with an input two hosts ahead of its turn, and again one ahead.
  template <class Run, class Prefetch>
  void run_until(Time until, const Run& run, const Prefetch& prefetch) {
    for (std::size_t i = 0; i < active_.size(); i++) {
      for (std::size_t ahead = 1; ahead <= 2 && i + ahead < active_.size(); ahead++) {
        const Host& coming = hosts_[active_[i + ahead]];
        for (std::uint32_t member = coming.first; member < coming.first + coming.count; member++)
          if (next_input_[member] < until) prefetch(members_[member].agent, ahead);
      }
      if (!run_host(hosts_[active_[i]], until, run)) return;
    }
    std::erase_if(active_, [this](std::uint32_t host) { return !hosts_[host].is_active; });
  }

 private:
  struct Host {
    /// The agents of this host are `count` successive members from `first`.
    std::uint32_t first = 0;
    std::uint32_t count = 0;
    bool is_active = false;
  };
  struct Place {
    std::uint32_t host;
    std::uint32_t member;
  };
  struct alignas(64) Member {
    EventQueue occurrences;
    /// The agent's remaining arrivals are this range of `keys_`.
    std::size_t next_key = 0;
    std::size_t end_key = 0;
    /// The end of the agent's last slice.
    Time reached{};
    AgentId agent{};
  };

  Time time_of(std::uint64_t key) const { return begins_ + Duration(static_cast<std::int64_t>(key >> 32)); }

  Member& note_input(AgentId agent, Time time) {
    const auto [host, member] = places_[index(agent)];
    CONCLAVE_ASSERT(time >= members_[member].reached);
    next_input_[member] = std::min(next_input_[member], time);
    if (!hosts_[host].is_active) active_.push_back(host);
    hosts_[host].is_active = true;
    return members_[member];
  }

  template <class Run>
  bool run_host(Host& host, Time until, const Run& run) {
    for (;;) {
      std::uint32_t earliest = host.first;
      std::int64_t first_ns = nanoseconds(kNever), second_ns = first_ns;
      for (std::uint32_t member = host.first; member < host.first + host.count; member++) {
        const std::int64_t next_ns = nanoseconds(next_input_[member]);
        second_ns = std::min(second_ns, std::max(first_ns, next_ns));
        earliest = next_ns < first_ns ? member : earliest;
        first_ns = std::min(first_ns, next_ns);
      }

      const Time first{Duration(first_ns)}, second{Duration(second_ns)};
      if (first >= until) {
        host.is_active = first != kNever;
        return true;
      }

      // Another agent can send at its own next input, or in reply to the first step of this slice.
      const Time ends = host.count == 1 ? until : std::min(until, std::min(second, first + loopback_) + loopback_);
      if (!run_slice(earliest, ends, run)) return false;
    }
  }

  template <class Run>
  bool run_slice(std::uint32_t position, Time ends, const Run& run) {
    Member& member = members_[position];
    const std::size_t first_key = member.next_key;
    while (member.next_key < member.end_key && time_of(keys_[member.next_key]) < ends) member.next_key++;
    member.reached = ends;

    if (!run(Slice{member.agent, ends, member.occurrences, {keys_.data() + first_key, member.next_key - first_key}}))
      return false;

    next_input_[position] = std::min(member.occurrences.empty() ? kNever : member.occurrences.top().time,
                                     member.next_key < member.end_key ? time_of(keys_[member.next_key]) : kNever);
    CONCLAVE_ASSERT(next_input_[position] >= ends);
    return true;
  }

  const Duration loopback_;
  std::vector<Host> hosts_;
  /// The place of each agent.
  std::vector<Place> places_;
  std::vector<Member> members_;
  /// The time of each member's next input in this window, or kNever.
  std::vector<Time> next_input_;
  /// The hosts that have inputs left in this window.
  std::vector<std::uint32_t> active_;
  std::vector<std::uint64_t> keys_;
  Time begins_{};
};

inline SharedHosts::SharedHosts(std::span<const std::uint32_t> host_of, Duration loopback)
    : loopback_(loopback), members_(host_of.size()), next_input_(host_of.size(), kNever) {
  CONCLAVE_ASSERT(loopback > Duration::zero());
  for (const std::uint32_t host : host_of) {
    if (host >= hosts_.size()) hosts_.resize(std::size_t{host} + 1);
    places_.push_back({host, hosts_[host].count++});
  }

  for (std::size_t host = 1; host < hosts_.size(); host++)
    hosts_[host].first = hosts_[host - 1].first + hosts_[host - 1].count;
  for (std::size_t i = 0; i < places_.size(); i++) {
    places_[i].member += hosts_[places_[i].host].first;
    members_[places_[i].member].agent = agent(i);
  }
}

inline void SharedHosts::set_arrivals(AgentId agent, std::span<const std::uint64_t> keys) {
  if (keys.empty()) return;
  Member& member = note_input(agent, time_of(keys.front()));
  CONCLAVE_ASSERT(member.next_key == member.end_key);
  member.next_key = keys_.size();
  keys_.insert(keys_.end(), keys.begin(), keys.end());
  member.end_key = keys_.size();
}

}  // namespace conclave
