#include "simulator/trace/event_stream.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "core/faults/fault_events.hpp"
#include "simulator/trace/counters/send_sample.hpp"

namespace conclave {

void EventStream::subscribe(Observer& observer) {
  observers_.push_back(&observer);
  build_only(wanted_ | observer.interests());
  waiting_.reserve(kWaitingMax);
  teller_.subscribe(observer);
}

void EventStream::build_only(EventKinds kinds) {
  wanted_ = kinds;
  small_bytes_ = UINT64_MAX;
  for (const Observer* observer : observers_)
    if (observer->interests().contains(EventKind::sent)) small_bytes_ = std::min(small_bytes_, observer->small_bytes());
  for (const auto& other : others_) other->wanted_ = kinds, other->small_bytes_ = small_bytes_;
  if (!followed_.empty()) route_steps(followed_.size());
  if (vote_reader_) update_vote_sampling();
}

void EventStream::route_steps(std::size_t agents) {
  ObserverList current;  // an observer's interests may have shrunk since it was subscribed
  for (Observer* observer : observers_) current.add(*observer);
  followed_.resize(agents);
  for (std::uint32_t id = 0; id < agents; id++) followed_[id] = current.follows_agent(AgentId{id});
  for (const auto& other : others_) other->followed_ = followed_;
}

void EventStream::sample_votes(const VoteSample& sample, const Observer& reader) {
  if (sample.is_complete()) return;
  votes_ = sample;
  vote_reader_ = &reader;
  for (Observer* observer : observers_)
    if (observer == &reader) vote_counter_ = dynamic_cast<OmittedVoteCounter*>(observer);
  update_vote_sampling();
}

void EventStream::update_vote_sampling() {
  ObserverList further;
  bool has_further = false;
  for (Observer* observer : observers_) {
    if (observer == vote_reader_ || !observer->interests().contains(EventKind::delivered)) continue;
    further.add(*observer);
    has_further = true;
  }

  // Without routing, such an observer gets the deliveries of all agents.
  is_sampling_ = !has_further || !followed_.empty();
  needs_all_votes_.assign(has_further ? followed_.size() : 0, false);
  for (std::uint32_t id = 0; id < needs_all_votes_.size(); id++)
    needs_all_votes_[id] = further.follows_agent(AgentId{id});

  for (const auto& other : others_) copy_vote_sampling_to(*other);
}

void EventStream::copy_vote_sampling_to(EventStream& other) const {
  other.votes_ = votes_;
  other.vote_counter_ = vote_counter_;
  other.is_sampling_ = is_sampling_;
  other.needs_all_votes_ = needs_all_votes_;
}

bool EventStream::omit_vote(const Injected& by_rules) {
  if (by_rules.faults.empty()) return true;
  if (!vote_counter_ || by_rules.copy > 0) return false;

  for (const std::size_t fault : by_rules.faults) {
    if (fault >= omitted_votes_.size()) omitted_votes_.resize(fault + 1);
    omitted_votes_[fault]++;
  }
  return true;
}

void EventStream::report_omitted_votes() {
  for (std::size_t fault = 0; fault < omitted_votes_.size(); fault++)
    vote_counter_->add_omitted_votes(fault, omitted_votes_[fault]);
  omitted_votes_.clear();
}

void EventStream::note(EventLog& log, Event&& event) {
  extend(log, event.kind, event.time, event.peer, event.message, event.amount);
  if (wanted_.contains(event.kind)) keep(log, std::move(event));
  log.events++;
}

void EventStream::keep_timer(const EventLog& log, AgentId self, Time time, TimerKey key) {
  keep(log, {.time = time,
             .agent = self,
             .kind = EventKind::timer,
             .message = key.id,
             .amount = key.name,
             .copy = key.layer});
}

void EventStream::keep_sent(const EventLog& log, AgentId self, Time time, std::uint64_t message,
                            const Recipients& to, std::uint64_t bytes, const RecordPtr& body) {
  const std::uint32_t receivers = std::max(to.count(self), 1u);
  if (send_weight(self, message, receivers * bytes, small_bytes_) == 0) return;
  waiting_bytes_ += bytes;
  keep(log, {.time = time,
             .agent = self,
             .kind = EventKind::sent,
             .peer = to.is_one() ? to.only() : kNobody,
             .message = message,
             .amount = bytes,
             .copy = receivers - 1,
             .type = body->type,
             .record = body});
}

const EventStream::Said& EventStream::said(const RecordPtr& record) {
  const RecordType& kind = *record->type;
  Said& said = said_[kind.tag % said_.size()];
  if (said.record == record) return said;
  std::string& bytes = encoding_.bytes;  // as of record->encode(), in room that is used again
  // Unlike assign() and resize(), erase() is inlined.
  bytes.size() < sizeof kind.tag ? bytes.resize(sizeof kind.tag) : void(bytes.erase(sizeof kind.tag));
  std::memcpy(bytes.data(), &kind.tag, sizeof kind.tag);
  kind.encode(*record, encoding_);
  waiting_bytes_ += bytes.size();
  said = {record.use_count() > 1 ? record : nullptr, hash64(bytes), kind.decision ? hash128(bytes) : Hash128{}};
  return said;
}

void EventStream::emitted(EventLog& log, AgentId self, Time time, const RecordPtr& record) {
  const Said& content = said(record);
  extend(log, EventKind::emitted, time, kNobody, 0, content.content);
  log.decisions += content.decision;
  if (wanted_.contains(EventKind::emitted)) {
    const auto* fault = record->as<FaultInjected>();
    waiting_.add_emitted(time, self, log.events, record, fault && fault->source ? &*fault->source : nullptr);
  }
  log.events++;
}

EventStream* EventStream::another() {
  others_.push_back(std::make_unique<EventStream>());
  others_.back()->wanted_ = wanted_;
  others_.back()->followed_ = followed_;
  others_.back()->small_bytes_ = small_bytes_;
  copy_vote_sampling_to(*others_.back());
  return others_.back().get();
}

void EventStream::collect() {
  for (const auto& other : others_) {
    for (std::size_t i = 0; i < other->waiting_.size(); i++) other->waiting_.move(i, waiting_);
    other->waiting_.clear();
    waiting_bytes_ += std::exchange(other->waiting_bytes_, 0);
  }
}

void EventStream::settle(Time time) {
  thread_ ? thread_->tell(waiting_, time) : teller_.tell(waiting_, time);
  waiting_bytes_ = 0;
  // Each call looks at the postponed events again, so it must bring at least as many new ones.
  least_batch_ = std::max(kLargeWaitingMax, teller_.postponed());
  if (time != kNever) return;

  report_omitted_votes();
  for (const auto& other : others_) other->report_omitted_votes();
}

Hash128 EventStream::fingerprint(const std::vector<const EventLog*>& logs) {
  Hash128 combined;
  for (std::size_t i = 0; i < logs.size(); i++)
    combined = chain(combined, i, logs[i]->events, logs[i]->chain.low, logs[i]->chain.high);
  return combined;
}

Hash128 EventStream::decisions_fingerprint(const std::vector<const EventLog*>& logs) {
  Hash128 combined;
  for (std::size_t i = 0; i < logs.size(); i++)
    combined = chain(combined, i, 0, logs[i]->decisions.low, logs[i]->decisions.high);
  return combined;
}

}  // namespace conclave
