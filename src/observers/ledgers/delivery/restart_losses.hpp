// Counts what restarts have cost the groups whose reliable layer is durable.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/faults/fault_events.hpp"
#include "observers/ledgers/delivery/message_work.hpp"
#include "words/delivery/handler_events.hpp"
#include "words/delivery/policies.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {

class RestartLosses {
 public:
  /// Borrows the work.
  RestartLosses(const RunFacts& facts, const MessageWork& work) : work_(&work) {
    for (const Group& group : facts.roster.whole().groups()) {
      const DeliveryPolicy policy = DeliveryPolicy::of(facts.estimate, group);
      durable_.insert(durable_.end(), group.agents.count, policy.durable);
      records_first_.insert(records_first_.end(), group.agents.count, policy.record == RecordAt::before_step);
      applies_ = applies_ || (group.agents.count > 0 && durable_.back());
    }
  }

  /// False if no group is durable.
  bool applies() const { return applies_; }

  bool reads_record(const RecordType& kind) const {
    return applies_ && is_kind_among<MessageAccepted, MessageAtRisk, MessageReceived, MessageSettled, FaultInjected,
                                     HandlerStarted, HandlerReturned>(kind);
  }

  /// Takes the emitted events with those records, after the work has seen them.
  void observe(const Event& event) {
    if (!applies_) return;
    const Record& record = *event.record;
    if (record.as<MessageAccepted>()) {
      accepted_++;
    } else if (const auto* at_risk = record.as<MessageAtRisk>()) {
      forget(at_risk->message, event.agent);
      // A duplicate cannot be lost.
      if (!work_->before() || !work_->before()->received) at_risk_[event.agent].insert(at_risk->message);
    } else if (const auto* received = record.as<MessageReceived>()) {
      forget(received->message, event.agent);
      if (is_repeated_after_restart(event)) repeated_++;
    } else if (const auto* settled = record.as<MessageSettled>(); settled && settled->state != "delivered") {
      forget({event.agent, settled->life, settled->number}, settled->to);
    } else if (fault_effect(event) == FaultEffect::restarted_from_disk) {
      interrupted_[event.agent].merge(at_risk_[event.agent]);
      for (const auto& [handler, message] : std::exchange(handled_[event.agent], {}))
        interrupted_[event.agent].insert(message);
    } else if (records_first_[index(event.agent)]) {
      observe_handler(record, event.agent);
    }
  }

  std::uint64_t accepted() const { return accepted_; }
  /// The number of copies that a durable sender never synced, because it stopped or the run ended.
  std::uint64_t not_accepted() const {
    std::uint64_t count = 0;
    work_->book().each([&](const MessageName& message, AgentId, const MessageWork::Copy& copy) {
      if (durable_[index(message.author)] && !copy.accepted && copy.is_open() && !copy.is_best_effort) count++;
    });
    return count;
  }
  /// The number of copies that were at risk when their receiver stopped, and have not reached it again.
  std::uint64_t lost() const {
    std::uint64_t count = 0;
    for (const auto& [receiver, messages] : interrupted_) count += messages.size();
    return count;
  }
  bool is_lost(const MessageName& message, AgentId receiver) const {
    const auto own = interrupted_.find(receiver);
    return own != interrupted_.end() && own->second.contains(message);
  }
  /// The number of deliveries of a copy that an earlier process of the same receiver had delivered.
  std::uint64_t repeated() const { return repeated_; }

 private:
  void forget(const MessageName& message, AgentId receiver) {
    at_risk_[receiver].erase(message);
    interrupted_[receiver].erase(message);
  }

  /// A message that was recorded before its step is at risk until its handler returns.
  void observe_handler(const Record& record, AgentId receiver) {
    if (const auto* started = record.as<HandlerStarted>(); started && started->delivery)
      handled_[receiver].emplace(started->handler, started->delivery->as<MessageReceived>()->message);
    if (const auto* returned = record.as<HandlerReturned>()) handled_[receiver].erase(returned->handler);
  }

  bool is_repeated_after_restart(const Event& event) const {
    const std::optional<MessageWork::Copy>& copy = work_->before();
    if (!durable_[index(event.agent)] || !copy || !copy->received || copy->is_best_effort) return false;
    const TimeWindow since{copy->submitted + copy->took, event.time + Duration(1)};
    for (const Downtime& downtime : work_->timeline().downtimes(event.agent, since))
      if (downtime.work_kept != Downtime::WorkKept::all && since.contains(downtime.window.until)) return true;
    return false;
  }

  const MessageWork* work_;
  std::vector<bool> durable_;        ///< True for each agent whose reliable layer is durable.
  std::vector<bool> records_first_;  ///< True for each agent with `record: before_step`.
  bool applies_ = false;
  std::map<AgentId, std::set<MessageName>> at_risk_;  ///< The messages at risk in the present process of each receiver.
  std::map<AgentId, std::set<MessageName>> interrupted_;  ///< The messages that were at risk in an earlier process.
  /// The message of each handler that waits, by the receiver and the handler's number.
  std::map<AgentId, std::map<std::uint64_t, MessageName>> handled_;
  std::uint64_t accepted_ = 0;
  std::uint64_t repeated_ = 0;
};

}  // namespace conclave
