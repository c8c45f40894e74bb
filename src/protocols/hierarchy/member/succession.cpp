#include "protocols/hierarchy/member/succession.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

std::vector<std::uint32_t> ring_of(std::uint32_t electors, RingOrder order, const Stream& draws) {
  std::vector<std::uint32_t> ring(electors);
  for (std::uint32_t place = 0; place < electors; place++) ring[place] = place;
  for (std::uint32_t place = electors; order == RingOrder::drawn && place > 1; place--)
    std::swap(ring[place - 1], ring[draws.at(place) % place]);
  return ring;
}

std::optional<std::uint32_t> Succession::rank(AgentId agent) const {
  const auto found = std::find(electors_.begin(), electors_.end(), agent);
  if (found == electors_.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - electors_.begin());
}

Epoch Succession::next_term(const View& view, Epoch known) const {
  CONCLAVE_ASSERT(rank(view.self).has_value());  // each term belongs to one elector, by its rank
  const std::uint64_t k = electors_.size();
  known.term = std::max(known.term, term_floor_);
  return {(std::max(known.term, granted_.term) / k + 1) * k + *rank(view.self), 1};
}

std::optional<Epoch> Succession::call(const View& view, Epoch known, Outbox& out) {
  calling_ = true;
  answered_ = false;
  skipped_.clear();
  candidacy_ = next_term(view, known);
  const std::uint32_t mine = *rank(view.self);
  if (rules_.kind == ElectionKind::ring) {
    pass_on(view, mine, out);
    if (!token_to_) return win(view, out);
    out.set_timer(timer(kRetry), rules_.patience * static_cast<std::int64_t>(2 * electors_.size()));
    return std::nullopt;
  }
  ElectionCall call;
  call.epoch = candidacy_;
  const RecordPtr body = share(std::move(call));
  if (rules_.kind == ElectionKind::lease) {
    if (view.now < may_call_from()) {
      out.set_timer(timer(kRetry), may_call_from() - view.now);
      return std::nullopt;
    }
    called_at_ = view.now;
    granted_ = candidacy_;
    grants_ = {view.self};
    if (grants_.size() >= majority()) return win(view, out);
    out.multicast(electors_, body);
    // Lower ranks try again sooner, so that two candidates do not keep each other from a majority for ever.
    out.set_timer(timer(kRetry), rules_.patience * static_cast<std::int64_t>(2 + mine));
    return std::nullopt;
  }
  for (std::uint32_t better = 0; better < mine; better++) out.send(electors_[better], body);
  if (mine == 0) return win(view, out);
  out.set_timer(timer(kAnswer), rules_.patience);
  return std::nullopt;
}

/// After a grant it lets any other candidate ask once more. Otherwise electors whose promises end at different times
/// could keep each other from a majority in turn.
Time Succession::may_call_from() const {
  if (promised_to_ == kNobody) return promised_until_;
  return promised_until_ + rules_.patience * static_cast<std::int64_t>(1 + electors_.size());
}

/// The promise covers the time to win and the first lease. It does not hinder a new call of the same candidate.
void Succession::grant(const View& view, AgentId candidate, Epoch epoch, Outbox& out) {
  if ((view.now < promised_until_ && candidate != promised_to_) || epoch <= granted_) return;
  const Duration length = rules_.patience + rules_.lease;
  granted_ = epoch;
  promised_to_ = candidate;
  promised_until_ = grant_ends_ = view.now + length + drift_margin(length);
  ElectionAnswer answer;
  answer.epoch = epoch;
  out.send(candidate, share(std::move(answer)));
}

std::optional<Epoch> Succession::win(const View& view, Outbox& out) {
  settled(out);
  ElectionWon won;
  won.epoch = candidacy_;
  granted_ = candidacy_;
  out.multicast(electors_, share(std::move(won)));
  static_cast<void>(view);
  return candidacy_;
}

void Succession::settled(Outbox& out) {
  if (!calling_) return;
  calling_ = false;
  token_.reset(), token_to_.reset();
  skipped_.clear();
  grants_.clear();
  out.cancel_timer(timer(kAnswer));
  out.cancel_timer(timer(kRetry));
}

/// To the next elector that has not failed to take it; to nobody if none is left.
void Succession::pass_on(const View& view, std::uint32_t candidate, Outbox& out) {
  const auto k = static_cast<std::uint32_t>(electors_.size());
  token_ = candidate;
  token_to_.reset();
  const std::vector<std::uint32_t>& ring = rules_.ring;
  const auto own = static_cast<std::uint32_t>(std::find(ring.begin(), ring.end(), *rank(view.self)) - ring.begin());
  for (std::uint32_t step = 1; step < k && !token_to_; step++) {
    const std::uint32_t next = ring.empty() ? (*rank(view.self) + step) % k : ring[(own + step) % k];
    if (!skipped_.contains(next)) token_to_ = next;
  }
  if (!token_to_) return;
  ElectionToken token;
  token.epoch = candidacy_;
  token.candidate = candidate;
  out.send(electors_[*token_to_], share(std::move(token)));
  out.set_timer(timer(kAnswer), rules_.patience);
}

std::optional<Epoch> Succession::hear(const View& view, const Message& message, Epoch known, bool leads, Outbox& out) {
  const std::optional<std::uint32_t> from = rank(message.from);
  const std::uint32_t mine = *rank(view.self);
  if (!from) return std::nullopt;
  if (const auto* call = message.body->as<ElectionCall>()) {
    if (rules_.kind == ElectionKind::lease) {
      if (owner(call->epoch) == message.from && !leads) grant(view, message.from, call->epoch, out);
      return std::nullopt;
    }
    if (*from < mine) return std::nullopt;
    ElectionAnswer answer;
    answer.epoch = call->epoch;
    out.send(message.from, share(std::move(answer)));
    const std::uint64_t k = electors_.size();
    const bool over = call->epoch.term / k <= granted_.term / k;  // somebody has been elected since it called
    if (!leads && !calling_ && !over) return this->call(view, std::max(known, call->epoch), out);
  } else if (const auto* answer = message.body->as<ElectionAnswer>()) {
    if (!calling_ || answer->epoch != candidacy_) return std::nullopt;
    if (rules_.kind == ElectionKind::lease) {
      if (candidacy_ < granted_) return std::nullopt;  // it has since granted a later term to another candidate
      if (view.now >= lease_start(view.now) + rules_.lease - drift_margin(rules_.lease)) return std::nullopt;
      grants_.insert(message.from);
      if (grants_.size() >= majority()) return win(view, out);
    } else if (!std::exchange(answered_, true)) {
      out.cancel_timer(timer(kAnswer));
      out.set_timer(timer(kRetry), rules_.patience * static_cast<std::int64_t>(2 * electors_.size()));
    }
  } else if (const auto* token = message.body->as<ElectionToken>()) {
    ElectionTokenTaken taken;
    taken.candidate = token->candidate;
    out.send(message.from, share(std::move(taken)));
    if (leads) return std::nullopt;
    candidacy_ = next_term(view, std::max(known, token->epoch));
    if (token->candidate == mine) return win(view, out);
    const bool began = std::exchange(calling_, true);
    if (token->candidate < mine) {
      pass_on(view, token->candidate, out);
    } else if (!began) {
      pass_on(view, mine, out);  // it goes no further: this elector's own does
    }
  } else if (const auto* took = message.body->as<ElectionTokenTaken>()) {
    if (token_ == took->candidate && token_to_ == from) {
      token_to_.reset();
      out.cancel_timer(timer(kAnswer));
    }
  }
  return std::nullopt;
}

std::optional<Epoch> Succession::on_timer(const View& view, TimerKey key, Epoch known, Outbox& out) {
  if (!calling_) return std::nullopt;
  if (key == timer(kRetry)) return call(view, known, out);
  if (key != timer(kAnswer)) return std::nullopt;
  if (rules_.kind == ElectionKind::bully) return win(view, out);
  if (rules_.kind == ElectionKind::ring && token_to_) {
    skipped_.insert(*token_to_);
    pass_on(view, *token_, out);
    if (!token_to_ && *token_ == *rank(view.self)) return win(view, out);
  }
  return std::nullopt;
}

void Succession::renew(Epoch epoch, Time now) {
  const Time end = now + rules_.lease + drift_margin(rules_.lease);
  denials_ = 0;
  promised_to_ = kNobody;  // while a root lives, no grant is renewed
  if (!may_confirm(epoch, now)) {
    promised_until_ = std::max(promised_until_, end);
    return;
  }
  // Its own failed candidacy may have been for a later term. It confirms this root's lease all the same.
  if (epoch.term >= granted_.term) granted_ = epoch;
  grant_ends_ = {};
  promised_until_ = end;
}

void Succession::promise_at_start(Time now) {
  if (electors_.size() > 1) promised_until_ = now + rules_.lease + drift_margin(rules_.lease);
}

Time Succession::lease_end(std::vector<Time> echoes, Time now) const {
  if (majority() <= 1) return kFarFuture;
  const std::size_t needed = majority() - 1;  // besides itself
  if (echoes.size() < needed) return now;
  std::sort(echoes.begin(), echoes.end(), std::greater<>());
  return echoes[needed - 1] + rules_.lease - drift_margin(rules_.lease);
}

}  // namespace conclave
