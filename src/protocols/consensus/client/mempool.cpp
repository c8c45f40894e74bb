#include "protocols/consensus/client/mempool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "words/consensus/mempool.hpp"

namespace conclave {

Digest MempoolBundle::digest(AgentId author) const {
  return Digest::of(fmt::format("bundle {} {} {} {}", index(author), number, transactions, body.bytes));
}

Mempool::Mempool(AgentRange members, const RetransmitPacing& pacing)
    : members_(members), quorum_(byzantine_quorum(members.count, most_faulty(members.count))), pacing_(pacing) {}

// Spreading and storing.

void Mempool::spread(const View& view, MempoolBundle bundle, Outbox& out) {
  const std::uint32_t own_rank = members_.rank(view.self);
  bundle.sent_at = view.now;

  OwnBundle& own = unsubmitted_.emplace(bundle.number, OwnBundle{bundle, bundle.digest(view.self)}).first->second;
  own.receipts.add(own_rank, members_.count);
  out.emit(BundleStored{.author = view.self, .request = bundle.number, .digest = own.digest});
  if (members_.count == 1) return;

  out.broadcast(members_, share(std::move(bundle)));
  copies_.resize(members_.count);
  for (std::uint32_t rank = 0; rank < members_.count; rank++) {
    if (rank == own_rank) continue;
    // Otherwise the copies for a dead member would pile up, as long as the others answer before the timer expires.
    oldest_awaited(rank);
    copies_[rank].add(own.content.number, view.now);
  }
  wake_by(view, view.now + pacing_.period(), out);
}

void Mempool::on_message(const View& view, const Message& message, Outbox& out) {
  if (!members_.contains(message.from)) return;
  if (const auto* bundle = message.body->as<MempoolBundle>()) store(view, message.from, *bundle, out);
  if (const auto* receipt = message.body->as<MempoolReceipt>()) on_receipt(view, message.from, *receipt, out);
}

/// Nothing reads a body again, so storing it is only an event. A repeated copy gets another receipt.
void Mempool::store(const View& view, AgentId author, const MempoolBundle& bundle, Outbox& out) {
  const Digest digest = bundle.digest(author);
  out.emit(BundleStored{.author = author, .request = bundle.number, .digest = digest});
  out.send(author,
           view.crypto.sign(MempoolReceipt{.number = bundle.number, .digest = digest, .copy_sent_at = bundle.sent_at}));
}

// Collecting receipts.

void Mempool::on_receipt(const View& view, AgentId from, const MempoolReceipt& receipt, Outbox& out) {
  if (copies_.empty()) return;
  const std::uint32_t rank = members_.rank(from);

  // A receipt beyond the quorum is not verified, but still shows that the member's queue moves.
  if (const auto known = unsubmitted_.find(receipt.number); known != unsubmitted_.end()) {
    OwnBundle& bundle = known->second;
    const bool is_needed = !is_certified(bundle) && receipt.digest == bundle.digest;
    if (is_needed && view.crypto.verify(receipt, from)) bundle.receipts.add(rank, members_.count);
  }
  copies_[rank].note_answer(receipt.copy_sent_at, view.now);
  wake_by(view, repeat_overdue(view, rank, out), out);

  if (unsubmitted_.size() == 1 && is_certified(unsubmitted_.begin()->second)) {
    out.cancel_timer(kRetryTimer);
    timer_due_ = kNever;
  }
}

std::optional<Request> Mempool::take_certified() {
  if (unsubmitted_.empty() || !is_certified(unsubmitted_.begin()->second)) return std::nullopt;

  const auto oldest = unsubmitted_.extract(unsubmitted_.begin());
  return Request{.number = oldest.key(),
                 .payload_bytes = mempool_certificate_bytes(members_.count),
                 .subject = oldest.mapped().digest};
}

// Retrying.

void Mempool::on_timer(const View& view, Outbox& out) {
  Time next = kNever;
  for (std::uint32_t rank = 0; rank < copies_.size(); rank++) next = std::min(next, repeat_overdue(view, rank, out));

  timer_due_ = kNever;
  wake_by(view, next, out);
}

const Mempool::OwnBundle* Mempool::oldest_awaited(std::uint32_t rank) {
  for (UnansweredCopies& copies = copies_[rank]; !copies.empty(); copies.drop_oldest()) {
    const auto known = unsubmitted_.find(copies.oldest().bundle);
    if (known != unsubmitted_.end() && !is_certified(known->second) && !known->second.receipts.contains(rank))
      return &known->second;
  }
  return nullptr;
}

Time Mempool::repeat_overdue(const View& view, std::uint32_t rank, Outbox& out) {
  UnansweredCopies& copies = copies_[rank];
  const AgentId member = members_[rank];

  while (const OwnBundle* bundle = oldest_awaited(rank)) {
    const Time due = copies.due(pacing_.period(), probe_wait(copies, bundle->content.body.bytes));
    if (due > view.now) return due;
    if (pacing_.queued(view, member, copies.last_sent())) return view.now + pacing_.period();

    MempoolBundle copy = bundle->content;
    copy.sent_at = view.now;
    out.send(member, share(std::move(copy)));
    copies.note_repeated(view.now);
  }
  return kNever;
}

/// Probes back off like the retries of a large request, and until those to all members leave the link mostly free.
Duration Mempool::probe_wait(const UnansweredCopies& copies, std::uint64_t bytes) const {
  constexpr std::uint64_t kPeriodsMost = 8;
  const std::uint64_t periods = pacing_.fits_packet(bytes) ? 1 : std::min(copies.probes() / 2, kPeriodsMost);
  const Duration for_queue = pacing_.paced() ? repeated(copies.latency(), 2) : Duration::zero();
  return std::max(
      {repeated(pacing_.period(), periods), pacing_.backoff(copies.probes(), bytes * members_.count), for_queue});
}

void Mempool::wake_by(const View& view, Time due, Outbox& out) {
  if (due >= timer_due_) return;
  timer_due_ = due;
  out.set_timer(kRetryTimer, due - view.now);
}

}  // namespace conclave
