// How a sequencer that has lost its state avoids ordering a request twice. Authors retransmit the requests that its
// former life did not acknowledge, although it may have ordered them. So it first asks the members which messages they
// have delivered recently.
#pragma once

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

struct SequencerName {
  AgentId author = kNobody;
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) {
    field("author", self.author);
    field("number", self.number);
  }
  auto operator<=>(const SequencerName&) const = default;
};

/// Begins a new epoch at the receiver, which answers with SequencerDelivered.
struct SequencerRestarted : RecordOf<SequencerRestarted> {
  static constexpr std::string_view kName = "sequencer_restarted";
  std::uint64_t epoch = 0;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

struct SequencerDelivered : RecordOf<SequencerDelivered> {
  static constexpr std::string_view kName = "sequencer_delivered";
  std::uint64_t epoch = 0;
  std::vector<SequencerName> names;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("names", self.names);
  }
};

/// The messages that a member has delivered last.
class RecentDeliveries {
 public:
  /// An author usually repeats an unacknowledged request within this time.
  static constexpr Duration kKeptFor = std::chrono::seconds(10);

  /// `offered` is the most messages that the group is offered within kKeptFor.
  explicit RecentDeliveries(std::uint64_t offered) : names_max_(std::max(offered, kNamesLeast)) {}

  /// Returns false if the message was already delivered in an earlier epoch.
  bool deliver(const SequencerName& name) {
    if (before_epoch_.contains(name)) return false;
    names_.push_back(name);
    if (names_.size() > names_max_) names_.pop_front();
    return true;
  }
  void begin_epoch() { before_epoch_ = {names_.begin(), names_.end()}; }
  SequencerDelivered answer(std::uint64_t epoch) const {
    return {.epoch = epoch, .names = {names_.begin(), names_.end()}};
  }

 private:
  static constexpr std::uint64_t kNamesLeast = 4096;
  std::uint64_t names_max_;
  std::deque<SequencerName> names_;
  std::set<SequencerName> before_epoch_;
};

/// The members' answers, at the sequencer.
class FormerDeliveries {
 public:
  void add(AgentId member, const SequencerDelivered& answer) {
    answered_.insert(member);
    for (const SequencerName& name : answer.names) receivers_[name].insert(member);
  }
  std::size_t answers() const { return answered_.size(); }
  /// The members that have delivered the message; nullptr if there is none.
  const std::set<AgentId>* receivers(const SequencerName& name) const {
    const auto found = receivers_.find(name);
    return found == receivers_.end() ? nullptr : &found->second;
  }

 private:
  std::set<AgentId> answered_;
  std::map<SequencerName, std::set<AgentId>> receivers_;
};

}  // namespace conclave
