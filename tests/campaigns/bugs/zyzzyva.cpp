// Zyzzyva: Kotla, Alvisi, Dahlin, Clement and Wong, "Zyzzyva: Speculative Byzantine Fault Tolerance", SOSP 2007. With
// the published rule for view changes, two clients can be told different results for one position: Abraham, Gueta,
// Malkhi, Alvisi, Kotla and Martin, "Revisiting Fast Practical Byzantine Fault Tolerance", arXiv 1712.01367, section 2.
//
//   client        primary       backups
//     |--request---->|             |
//     |              |--order-req->|     a position for it, and the history before
//     |<-----spec-response---------|     everybody executes at once, and shows the client the history
//     |                                  all say the same: done
//     |------------commit--------->|     a quorum says the same: the client shows them that
//     |<-----------local-commit----|     a quorum has seen it: done
//
// So it is the client that knows when a position is final, and it says so (`Decided`). Replicas never know: they undo
// what they have executed when a new view begins with another history.
//
// View change. A replica hates a primary that leaves a request waiting or orders two ways, and says so; f + 1 who do so
// end the view. Each then shows the new primary its history and its newest commit certificate, and from a quorum of
// these everybody computes the history that the new view begins with. The view has begun for who has seen a quorum
// confirm that history.
//
// The wrong rule (`original`): take the history of the longest certificate, then every next request that f + 1 of the
// histories hold. It forgets that a certificate can be older than what has been completed since.
//
// The run. Replica 0 leads view 0 and lies; request a is ordered first, but replica 1 does not hear of it.
//   view 0  The client of a has three equal answers. Only replica 0 sees the certificate.
//   view 1  Replica 0 hides it. Replicas 0 and 1 show no history, replica 2 shows a: one is too few. The view begins
//           with nothing, b is ordered first, four answers are equal: b is done at position 1.
//   view 2  Replica 0 shows the certificate. The view begins with a: a is done at position 1.
// A longer certificate also beats a newer, shorter one (section 2.4). `newest` takes the newest certificate, which
// mends that and not the run above, where there is but one; `longest` mends the run above and not that.
//
// The repair (`repaired`), after arXiv 1801.10022: evidence counts by the view in which it arose. Begin with what the
// newest view that anyone shows began with, then the longest certificate of that view, then what f + 1 histories of
// that view hold. What was completed in a view is in its certificates or in f + 1 of its histories, and in what every
// later view began with.
//
// There are no checkpoints: histories are kept and shown whole, which is fine for some dozens of requests.

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "core/catalog.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/resilience.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

enum class ZyzzyvaRule { original, newest, longest, repaired };
template <>
struct Choices<ZyzzyvaRule> {
  static constexpr std::pair<ZyzzyvaRule, std::string_view> kNames[] = {{ZyzzyvaRule::original, "original"},
                                                                        {ZyzzyvaRule::newest, "newest"},
                                                                        {ZyzzyvaRule::longest, "longest"},
                                                                        {ZyzzyvaRule::repaired, "repaired"}};
};

namespace {

/// Requests in the order of their positions, which count from 1. A history travels as a Batch.
using Requests = std::vector<ClientRequestPtr>;

/// The history up to a position.
BatchPtr prefix(const Requests& history, std::size_t positions) {
  return share(Batch{.requests = {history.begin(), history.begin() + static_cast<std::ptrdiff_t>(positions)}});
}

bool starts_with(const Requests& history, const Requests& beginning) {
  return history.size() >= beginning.size() &&
         std::equal(beginning.begin(), beginning.end(), history.begin(),
                    [](const auto& a, const auto& b) { return a->digest() == b->digest(); });
}

// The messages, by their names in the paper.

/// ORDER-REQ: the primary gives a request its position. `history` is the digest of all up to it.
struct ZyzzyvaOrder : RecordOf<ZyzzyvaOrder> {
  static constexpr std::string_view kName = "zyzzyva_order";
  std::uint64_t view = 0;
  std::uint64_t position = 0;
  ClientRequestPtr request;
  Digest history;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("position", self.position);
    field("request", self.request);
    field("history", self.history);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::proposal, "order-req", view, position}; }
  /// True if no honest primary has signed both: it gives a position once, and a request one position.
  bool contradicts(const ZyzzyvaOrder& other) const {
    return view == other.view && history != other.history &&
           (position == other.position || request->digest() == other.request->digest());
  }
};
using ZyzzyvaOrderPtr = std::shared_ptr<const ZyzzyvaOrder>;

/// What a replica signs of a SPEC-RESPONSE: in this view it has executed this history, of which the client's request is
/// the last. The result is the digest of the history.
struct ZyzzyvaResponse : RecordOf<ZyzzyvaResponse> {
  static constexpr std::string_view kName = "zyzzyva_response";
  std::uint64_t view = 0;
  BatchPtr history;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("history", self.history);
    field("signature", self.signature);
  }
};
using ZyzzyvaResponsePtr = std::shared_ptr<const ZyzzyvaResponse>;

/// SPEC-RESPONSE, with the order that the replica has followed; none if the view began with the request.
struct ZyzzyvaAnswer : RecordOf<ZyzzyvaAnswer> {
  static constexpr std::string_view kName = "zyzzyva_answer";
  ZyzzyvaResponsePtr response;
  ZyzzyvaOrderPtr order;
  static void fields(auto& self, auto& field) {
    field("response", self.response);
    field("order", self.order);
  }
  Meaning meaning() const {
    if (!response || !response->history) return {MessageRole::reply, "spec-response"};
    return {MessageRole::reply, "spec-response", response->view, response->history->requests.size()};
  }
};

/// A commit certificate: a quorum has given the same response.
struct ZyzzyvaCertificate : RecordOf<ZyzzyvaCertificate> {
  static constexpr std::string_view kName = "zyzzyva_certificate";
  std::uint64_t view = 0;
  BatchPtr history;
  QuorumProof proof;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("history", self.history);
    field("proof", self.proof);
  }
  std::size_t length() const { return history->requests.size(); }
};
using ZyzzyvaCertificatePtr = std::shared_ptr<const ZyzzyvaCertificate>;

/// COMMIT: a client shows a certificate. That proves itself, so the client signs nothing.
struct ZyzzyvaCommit : RecordOf<ZyzzyvaCommit> {
  static constexpr std::string_view kName = "zyzzyva_commit";
  ZyzzyvaCertificatePtr certificate;
  static void fields(auto& self, auto& field) { field("certificate", self.certificate); }
  Meaning meaning() const {
    if (!certificate || !certificate->history) return {MessageRole::vote, "commit"};
    return {MessageRole::vote, "commit", certificate->view, certificate->length()};
  }
};

/// LOCAL-COMMIT: the replica has the certificate of this history.
struct ZyzzyvaLocalCommit : RecordOf<ZyzzyvaLocalCommit> {
  static constexpr std::string_view kName = "zyzzyva_local_commit";
  std::uint64_t view = 0;
  std::uint64_t position = 0;
  Digest history;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("position", self.position);
    field("history", self.history);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::reply, "local-commit", view, position}; }
};

/// FILL-HOLE: who has orders of this view, please send them again.
struct ZyzzyvaFillHole : RecordOf<ZyzzyvaFillHole> {
  static constexpr std::string_view kName = "zyzzyva_fill_hole";
  std::uint64_t view = 0;
  static void fields(auto& self, auto& field) { field("view", self.view); }
  Meaning meaning() const { return {MessageRole::none, "fill-hole", view}; }
};

/// POM, the proof of misbehaviour: two orders of one primary that contradict each other.
struct ZyzzyvaMisbehaviour : RecordOf<ZyzzyvaMisbehaviour> {
  static constexpr std::string_view kName = "zyzzyva_misbehaviour";
  ZyzzyvaOrderPtr one;
  ZyzzyvaOrderPtr other;
  static void fields(auto& self, auto& field) {
    field("one", self.one);
    field("other", self.other);
  }
  Meaning meaning() const { return {MessageRole::view_change, "pom", one ? std::optional(one->view) : std::nullopt}; }
};

/// I-HATE-THE-PRIMARY of this view.
struct ZyzzyvaHate : RecordOf<ZyzzyvaHate> {
  static constexpr std::string_view kName = "zyzzyva_hate";
  std::uint64_t view = 0;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::view_change, "i-hate-the-primary", view}; }
};
using ZyzzyvaHatePtr = std::shared_ptr<const ZyzzyvaHate>;

/// f + 1 replicas hate the primary of this view, so it is over.
struct ZyzzyvaEnd : RecordOf<ZyzzyvaEnd> {
  static constexpr std::string_view kName = "zyzzyva_end";
  std::uint64_t view = 0;
  QuorumProof proof;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("proof", self.proof);
  }
};
using ZyzzyvaEndPtr = std::shared_ptr<const ZyzzyvaEnd>;

/// VIEW-CONFIRM: the view begins with this history.
struct ZyzzyvaConfirm : RecordOf<ZyzzyvaConfirm> {
  static constexpr std::string_view kName = "zyzzyva_confirm";
  std::uint64_t view = 0;
  Digest history;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("history", self.history);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::vote, "view-confirm", view}; }
};
using ZyzzyvaConfirmPtr = std::shared_ptr<const ZyzzyvaConfirm>;

/// A quorum has confirmed what the view begins with. View 0 begins with nothing, and needs no proof.
struct ZyzzyvaStart : RecordOf<ZyzzyvaStart> {
  static constexpr std::string_view kName = "zyzzyva_start";
  std::uint64_t view = 0;
  BatchPtr history;
  QuorumProof proof;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("history", self.history);
    field("proof", self.proof);
  }
};
using ZyzzyvaStartPtr = std::shared_ptr<const ZyzzyvaStart>;

/// VIEW-CHANGE: all that a replica knows when it goes to a view. Its history is what the last view that it was in began
/// with, and the orders that it has followed there.
struct ZyzzyvaViewChange : RecordOf<ZyzzyvaViewChange> {
  static constexpr std::string_view kName = "zyzzyva_view_change";
  std::uint64_t view = 0;
  ZyzzyvaEndPtr end;  ///< of the view before
  ZyzzyvaStartPtr start;
  std::vector<ZyzzyvaOrderPtr> orders;
  ZyzzyvaCertificatePtr certificate;  ///< the newest; may be missing
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("end", self.end);
    field("start", self.start);
    field("orders", self.orders);
    field("certificate", self.certificate);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::view_change, "view-change", view}; }
  Requests history() const {
    Requests all = start->history->requests;
    for (const ZyzzyvaOrderPtr& order : orders) all.push_back(order->request);
    return all;
  }
};
using ZyzzyvaViewChangePtr = std::shared_ptr<const ZyzzyvaViewChange>;

/// NEW-VIEW: the quorum of view changes from which everybody computes what the view begins with.
struct ZyzzyvaNewView : RecordOf<ZyzzyvaNewView> {
  static constexpr std::string_view kName = "zyzzyva_new_view";
  std::uint64_t view = 0;
  std::vector<ZyzzyvaViewChangePtr> changes;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("changes", self.changes);
    field("signature", self.signature);
  }
  Meaning meaning() const { return {MessageRole::new_view, "new-view", view}; }
};
using ZyzzyvaNewViewPtr = std::shared_ptr<const ZyzzyvaNewView>;

// The rules: what does a view begin with?

/// Appends every next request that f + 1 histories hold.
Requests extended(Requests beginning, const std::vector<Requests>& histories, std::uint32_t f) {
  for (;;) {
    std::map<Digest, std::uint32_t> held;
    ClientRequestPtr next;
    for (const Requests& history : histories) {
      if (history.size() == beginning.size() || !starts_with(history, beginning)) continue;
      const ClientRequestPtr& candidate = history[beginning.size()];
      if (++held[candidate->digest()] == honest_witness(f)) next = candidate;
    }
    if (!next) return beginning;
    beginning.push_back(std::move(next));
  }
}

/// The certificate that comes last in the order `before`, or nullptr.
template <class Before>
ZyzzyvaCertificatePtr best_certificate(const std::vector<ZyzzyvaViewChangePtr>& changes, Before&& before) {
  ZyzzyvaCertificatePtr best;
  for (const ZyzzyvaViewChangePtr& change : changes)
    if (change->certificate && (!best || before(*best, *change->certificate))) best = change->certificate;
  return best;
}

bool shorter(const ZyzzyvaCertificate& a, const ZyzzyvaCertificate& b) {
  return std::pair(a.length(), a.view) < std::pair(b.length(), b.view);
}
bool older(const ZyzzyvaCertificate& a, const ZyzzyvaCertificate& b) {
  return std::pair(a.view, a.length()) < std::pair(b.view, b.length());
}

/// `original` and `newest`: all evidence counts alike, from whichever view.
Requests begin_with_certificate(const std::vector<ZyzzyvaViewChangePtr>& changes, ZyzzyvaRule rule, std::uint32_t f) {
  const auto certificate = best_certificate(changes, rule == ZyzzyvaRule::original ? shorter : older);
  std::vector<Requests> histories;
  for (const ZyzzyvaViewChangePtr& change : changes) histories.push_back(change->history());
  return extended(certificate ? certificate->history->requests : Requests(), histories, f);
}

/// `repaired`: only what arose in the newest view counts. `longest`: but if there is a certificate of that view, then
/// the longest of any view.
Requests begin_with_newest_view(const std::vector<ZyzzyvaViewChangePtr>& changes, ZyzzyvaRule rule, std::uint32_t f) {
  ZyzzyvaStartPtr newest = changes.front()->start;
  for (const ZyzzyvaViewChangePtr& change : changes)
    if (change->start->view > newest->view) newest = change->start;
  Requests beginning = newest->history->requests;
  std::vector<Requests> histories;
  for (const ZyzzyvaViewChangePtr& change : changes) {
    if (change->start->view == newest->view) histories.push_back(change->history());
    if (change->certificate && change->certificate->view == newest->view &&
        change->certificate->length() > beginning.size())
      beginning = change->certificate->history->requests;
  }
  const auto newest_certificate = best_certificate(changes, older);
  if (rule == ZyzzyvaRule::longest && newest_certificate && newest_certificate->view == newest->view) {
    const auto longest = best_certificate(changes, shorter);
    if (longest->length() > beginning.size()) beginning = longest->history->requests;
  }
  return extended(std::move(beginning), histories, f);
}

/// Who is asked for what, the same for replicas and clients.
struct ZyzzyvaGroup {
  AgentRange replicas;
  std::uint32_t f;

  std::uint32_t quorum() const { return byzantine_quorum(replicas.count, f); }
  AgentId primary(std::uint64_t view) const { return replicas[view % replicas.count]; }
  /// True if the primary of its view has signed the order.
  bool authentic(const View& view, const ZyzzyvaOrder& order) const {
    return order.request && view.crypto.verify(order, primary(order.view));
  }
};

class Zyzzyva final : public Protocol {
 public:
  struct Options {
    std::optional<std::uint32_t> f;
    ZyzzyvaRule rule = ZyzzyvaRule::original;
    Duration timeout = std::chrono::milliseconds(40);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("f", &Options::f, std::string(kResilienceMeaning))
              .add("rule", &Options::rule,
                   "what a new view begins with; original: the longest certificate, then what f + 1 histories hold; "
                   "newest: the newest certificate first; longest: evidence of the newest view, but the longest "
                   "certificate; repaired: evidence of the newest view only")
              .add("timeout", &Options::timeout, "patience with the primary of view 0; it doubles with each view",
                   {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  Zyzzyva(const Options& options, const Deployment& deployment)
      : group_{deployment.group.agents, options.f.value_or(most_faulty(deployment.group.agents.count))},
        rule_(options.rule),
        timeout_(options.timeout),
        start_(share(ZyzzyvaStart{.history = share(Batch{})})) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_resilience(options.f, deployment, written, diagnostics);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Message& message) { hear(view, message.from, message.body, out); },
        [&](const TimerFired&) { time_out(view, out); },
        [&](const Restarted&) {
          patient_ = false;
          wait(out);
        });
  }

 private:
  static constexpr TimerKey kPatience{};
  /// The patience of a view doubles at most so often.
  static constexpr std::uint64_t kDoublingsMax = 6;
  /// Orders that are kept until those before them have come.
  static constexpr std::uint64_t kEarlyMax = 64;

  void hear(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
    const auto as = [&]<class Kind>(const Kind&) { return std::static_pointer_cast<const Kind>(body); };
    const bool from_client = dispatch<ClientRequest, ZyzzyvaCommit, ZyzzyvaMisbehaviour>(
        *body, Overload{
                   [&](const ClientRequest& request) { on_request(view, from, as(request), out); },
                   [&](const ZyzzyvaCommit& commit) { on_commit(view, from, commit.certificate, out); },
                   [&](const ZyzzyvaMisbehaviour& pom) { on_misbehaviour(view, pom, out); },
               });
    if (from_client || !view.peers.contains(from)) return;
    dispatch<ZyzzyvaOrder, ZyzzyvaFillHole, ZyzzyvaHate, ZyzzyvaViewChange, ZyzzyvaNewView, ZyzzyvaConfirm>(
        *body, Overload{
                   [&](const ZyzzyvaOrder& order) { on_order(view, as(order), out); },
                   [&](const ZyzzyvaFillHole& hole) { on_fill_hole(from, hole, out); },
                   [&](const ZyzzyvaHate& hate) { on_hate(view, from, as(hate), out); },
                   [&](const ZyzzyvaViewChange& change) { on_view_change(view, from, as(change), out); },
                   [&](const ZyzzyvaNewView& news) { on_new_view(view, as(news), out); },
                   [&](const ZyzzyvaConfirm& confirm) { on_confirm(view, from, as(confirm), out); },
               });
  }

  // Agreement.

  bool leads(const View& view) const { return active_ && group_.primary(view_) == view.self; }

  void on_request(const View& view, AgentId from, const ClientRequestPtr& request, Outbox& out) {
    if (view.peers.contains(request->client) || !view.crypto.verify(*request, request->client)) return;
    if (const std::size_t position = position_of(*request); position > 0) {
      if (active_) answer(view, position, out);
      // Its client asks again: this replica may be the one that has missed something, such as a new view.
      if (from == request->client) out.broadcast(view.peers, share(ZyzzyvaFillHole{.view = view_}));
      return;
    }
    ClientRequestPtr& latest = waiting_[request->client];
    if (!latest || latest->number < request->number) latest = request;
    if (leads(view)) return order_waiting(view, out);
    // A backup hears of a request when its client has waited in vain: for the primary, or for who has missed an order.
    if (from == request->client) out.send(group_.primary(view_), request);
    out.broadcast(view.peers, share(ZyzzyvaFillHole{.view = view_}));
    wait(out);
  }

  /// Where the client's request stands in the history, or 0.
  std::size_t position_of(const ClientRequest& request) const {
    for (std::size_t i = 0; i < history_.size(); i++)
      if (history_[i]->client == request.client && history_[i]->number == request.number) return i + 1;
    return 0;
  }

  Digest history_with(const ClientRequestPtr& request) const {
    Requests all = history_;
    all.push_back(request);
    return Batch{.requests = std::move(all)}.digest();
  }

  void order_waiting(const View& view, Outbox& out) {
    while (!waiting_.empty()) {
      const ClientRequestPtr request = waiting_.begin()->second;
      const auto order = view.crypto.sign(ZyzzyvaOrder{
          .view = view_, .position = history_.size() + 1, .request = request, .history = history_with(request)});
      out.emit(Proposed{.view = view_, .sequence = order->position, .digest = request->digest()});
      out.broadcast(view.peers, order);
      follow(view, order, out);
    }
  }

  /// Orders come from the primary, or from who has them when somebody asks for them.
  void on_order(const View& view, const ZyzzyvaOrderPtr& order, Outbox& out) {
    if (order->view != view_ || order->position > history_.size() + kEarlyMax || !group_.authentic(view, *order))
      return;
    for (const ZyzzyvaOrderPtr& followed : orders_) {
      if (!followed->contradicts(*order)) continue;
      const auto pom = share(ZyzzyvaMisbehaviour{.one = followed, .other = order});
      out.broadcast(view.peers, pom);
      return on_misbehaviour(view, *pom, out);
    }
    early_.try_emplace(order->position, order);
    follow_early(view, out);
  }

  void follow_early(const View& view, Outbox& out) {
    if (!active_) return;
    early_.erase(early_.begin(), early_.upper_bound(history_.size()));
    while (!early_.empty() && early_.begin()->first == history_.size() + 1) {
      const ZyzzyvaOrderPtr order = early_.begin()->second;
      early_.erase(early_.begin());
      const ClientRequestPtr& request = order->request;
      if (view.peers.contains(request->client) || !view.crypto.verify(*request, request->client)) return;
      if (position_of(*request) > 0 || order->history != history_with(request)) return;
      follow(view, order, out);
    }
  }

  /// Executes a request at once, and shows its client the history.
  void follow(const View& view, const ZyzzyvaOrderPtr& order, Outbox& out) {
    orders_.push_back(order);
    history_.push_back(order->request);
    say_executed(history_.size(), out);
    forget_executed();
    answer(view, history_.size(), out);
  }

  void say_executed(std::size_t position, Outbox& out) const {
    const ClientRequestPtr& request = history_[position - 1];
    out.emit(Executed{.sequence = position,
                      .client = request->client,
                      .request = ClientSession::plain(request->number),
                      .digest = request->digest(),
                      .request_digest = request->digest(),
                      .result = prefix(history_, position)->digest()});
  }

  void forget_executed() {
    std::erase_if(waiting_, [this](const auto& waiting) { return position_of(*waiting.second) > 0; });
  }

  void answer(const View& view, std::size_t position, Outbox& out) const {
    const std::size_t given = start_->history->requests.size();
    out.send(history_[position - 1]->client,
             share(ZyzzyvaAnswer{
                 .response = view.crypto.sign(ZyzzyvaResponse{.view = view_, .history = prefix(history_, position)}),
                 .order = position > given ? orders_[position - given - 1] : nullptr}));
  }

  void on_fill_hole(AgentId from, const ZyzzyvaFillHole& hole, Outbox& out) const {
    if (hole.view < view_) return help(from, out);
    if (hole.view > view_ || !active_) return;
    if (view_ > 0) out.send(from, confirm_);
    for (const ZyzzyvaOrderPtr& order : orders_) out.send(from, order);
  }

  void on_commit(const View& view, AgentId from, const ZyzzyvaCertificatePtr& certificate, Outbox& out) {
    if (!certificate || !active_ || certificate->view != view_ || !sound(view, *certificate)) return;
    if (!starts_with(history_, certificate->history->requests))  // something is missing here, or was ordered two ways
      return out.broadcast(view.peers, share(ZyzzyvaFillHole{.view = view_}));
    if (!certificate_ || older(*certificate_, *certificate)) certificate_ = certificate;
    out.send(from, view.crypto.sign(ZyzzyvaLocalCommit{
                       .view = view_, .position = certificate->length(), .history = certificate->history->digest()}));
  }

  bool sound(const View& view, const ZyzzyvaCertificate& certificate) const {
    return certificate.history && certificate.history->complete() && certificate.proof.count() >= group_.quorum() &&
           view.crypto.verify(certificate, ZyzzyvaResponse{.view = certificate.view, .history = certificate.history},
                              view.peers, certificate.proof);
  }

  // Leaving a view.

  /// Waits for a request to be ordered, or for a view to begin.
  void wait(Outbox& out) {
    if (patient_ || (active_ && waiting_.empty())) return;
    patient_ = true;
    out.set_timer(kPatience, timeout_ * (std::int64_t{1} << std::min(view_, kDoublingsMax)));
  }

  void time_out(const View& view, Outbox& out) {
    patient_ = false;
    if (active_ && waiting_.empty()) return;
    out.emit(
        PhaseTimedOut{.phase = active_ ? "order-req" : "new-view", .view = view_, .sequence = history_.size() + 1});
    if (!active_ && !new_view_) out.broadcast(view.peers, change_);  // anything may have been lost
    out.broadcast(view.peers, share(ZyzzyvaFillHole{.view = view_}));
    hate(view, out);
    wait(out);
  }

  void on_misbehaviour(const View& view, const ZyzzyvaMisbehaviour& pom, Outbox& out) {
    if (!pom.one || !pom.other || pom.one->view != view_ || !active_) return;
    if (!group_.authentic(view, *pom.one) || !group_.authentic(view, *pom.other)) return;
    if (pom.one->contradicts(*pom.other)) hate(view, out);
  }

  void hate(const View& view, Outbox& out) {
    const auto hate = view.crypto.sign(ZyzzyvaHate{.view = view_});
    out.broadcast(view.peers, hate);
    on_hate(view, view.self, hate, out);
  }

  void on_hate(const View& view, AgentId from, const ZyzzyvaHatePtr& hate, Outbox& out) {
    if (hate->view < view_) return help(from, out);
    if (!view.crypto.verify(*hate, from)) return;
    ZyzzyvaHatePtr& latest = hates_[from];
    if (!latest || latest->view < hate->view) latest = hate;
    const auto alike = said_of_view(hates_, hate->view);
    if (alike.size() < honest_witness(group_.f)) return;
    leave(view, share(ZyzzyvaEnd{.view = hate->view, .proof = view.crypto.prove(view.peers, alike, ProofForm::list)}),
          out);
  }

  /// The messages about this view among the latest of each replica.
  template <class Kind>
  static std::vector<std::shared_ptr<const Kind>> said_of_view(
      const std::map<AgentId, std::shared_ptr<const Kind>>& latest, std::uint64_t view) {
    std::vector<std::shared_ptr<const Kind>> found;
    for (const auto& [replica, said] : latest)
      if (said->view == view) found.push_back(said);
    return found;
  }

  /// Goes on to the view after the one that is over, and says all that it knows.
  void leave(const View& view, const ZyzzyvaEndPtr& end, Outbox& out) {
    go_to(end->view + 1, out);
    change_ = view.crypto.sign(
        ZyzzyvaViewChange{.view = view_, .end = end, .start = start_, .orders = orders_, .certificate = certificate_});
    out.emit(ViewEntered{.view = view_, .leader = kNobody});
    out.broadcast(view.peers, change_);
    on_view_change(view, view.self, change_, out);
  }

  void go_to(std::uint64_t next, Outbox& out) {
    view_ = next;
    active_ = false;
    new_view_.reset();
    early_.clear();
    patient_ = false;
    wait(out);
  }

  /// Tells a replica that is in an earlier view what brings it to this one.
  void help(AgentId behind, Outbox& out) const {
    if (!new_view_) return out.send(behind, change_);
    out.send(behind, new_view_);
    out.send(behind, confirm_);
  }

  void on_view_change(const View& view, AgentId from, const ZyzzyvaViewChangePtr& change, Outbox& out) {
    if (change->view < view_ || (change->view == view_ && new_view_)) return help(from, out);
    if (!sound(view, *change, from)) return;
    if (change->view > view_) leave(view, change->end, out);
    changes_[from] = change;
    if (group_.primary(view_) != view.self || new_view_) return;
    std::vector<ZyzzyvaViewChangePtr> quorum = said_of_view(changes_, view_);
    if (quorum.size() < group_.quorum()) return;
    const auto news = view.crypto.sign(ZyzzyvaNewView{.view = view_, .changes = std::move(quorum)});
    out.broadcast(view.peers, news);
    confirm(view, news, out);
  }

  /// True if it proves all that it says, and `sender` has signed it.
  bool sound(const View& view, const ZyzzyvaViewChange& change, AgentId sender) const {
    const ZyzzyvaEndPtr& end = change.end;
    const ZyzzyvaStartPtr& start = change.start;
    const ZyzzyvaCertificatePtr& certificate = change.certificate;
    if (!view.peers.contains(sender) || !view.crypto.verify(change, sender)) return false;
    if (!end || end->view + 1 != change.view || end->proof.count() < honest_witness(group_.f) ||
        !view.crypto.verify(*end, ZyzzyvaHate{.view = end->view}, view.peers, end->proof))
      return false;
    if (!start || start->view >= change.view || !start->history || !start->history->complete()) return false;
    if (start->view == 0
            ? !start->history->requests.empty()
            : start->proof.count() < group_.quorum() ||
                  !view.crypto.verify(*start, ZyzzyvaConfirm{.view = start->view, .history = start->history->digest()},
                                      view.peers, start->proof))
      return false;
    if (certificate && (certificate->view >= change.view || !sound(view, *certificate))) return false;
    return followed(view, change);
  }

  /// True if its orders follow each other, and what its view began with.
  bool followed(const View& view, const ZyzzyvaViewChange& change) const {
    Requests history = change.start->history->requests;
    for (const ZyzzyvaOrderPtr& order : change.orders) {
      if (!order || order->view != change.start->view || !group_.authentic(view, *order)) return false;
      if (!view.crypto.verify(*order->request, order->request->client)) return false;
      history.push_back(order->request);
      if (order->position != history.size() || order->history != Batch{.requests = history}.digest()) return false;
    }
    return true;
  }

  // Entering a view.

  void on_new_view(const View& view, const ZyzzyvaNewViewPtr& news, Outbox& out) {
    if (news->view < view_ || (news->view == view_ && (new_view_ || active_))) return;
    if (!view.crypto.verify(*news, group_.primary(news->view))) return;
    VoteSet senders;
    for (const ZyzzyvaViewChangePtr& change : news->changes) {
      if (!change || change->view != news->view || !sound(view, *change, change->signature.signer)) return;
      senders.add(view.peers.rank(change->signature.signer), view.peers.count);
    }
    if (senders.count() < group_.quorum() || senders.count() < news->changes.size()) return;
    if (news->view > view_) go_to(news->view, out);
    confirm(view, news, out);
  }

  /// Computes what the view begins with, once: a replica confirms one history for a view.
  void confirm(const View& view, const ZyzzyvaNewViewPtr& news, Outbox& out) {
    new_view_ = news;
    const bool by_view = rule_ == ZyzzyvaRule::repaired || rule_ == ZyzzyvaRule::longest;
    beginning_ = share(Batch{.requests = by_view ? begin_with_newest_view(news->changes, rule_, group_.f)
                                                 : begin_with_certificate(news->changes, rule_, group_.f)});
    confirm_ = view.crypto.sign(ZyzzyvaConfirm{.view = view_, .history = beginning_->digest()});
    out.broadcast(view.peers, confirm_);
    on_confirm(view, view.self, confirm_, out);
  }

  void on_confirm(const View& view, AgentId from, const ZyzzyvaConfirmPtr& confirm, Outbox& out) {
    if (confirm->view < view_ || !view.crypto.verify(*confirm, from)) return;
    ZyzzyvaConfirmPtr& latest = confirms_[from];
    if (!latest || latest->view < confirm->view) latest = confirm;
    if (active_ || !new_view_) return;
    auto alike = said_of_view(confirms_, view_);
    std::erase_if(alike, [&](const ZyzzyvaConfirmPtr& each) { return each->history != beginning_->digest(); });
    if (alike.size() < group_.quorum()) return;
    start_ = share(ZyzzyvaStart{
        .view = view_, .history = beginning_, .proof = view.crypto.prove(view.peers, alike, ProofForm::list)});
    enter(view, out);
  }

  /// Undoes what the view does not begin with, executes the rest, and goes on.
  void enter(const View& view, Outbox& out) {
    active_ = true;
    patient_ = false;
    out.cancel_timer(kPatience);
    out.emit(ViewEntered{.view = view_, .leader = group_.primary(view_)});
    const Requests before = std::exchange(history_, beginning_->requests);
    orders_.clear();
    for (std::size_t position = 1; position <= history_.size(); position++)
      if (!starts_with(before, prefix(history_, position)->requests)) say_executed(position, out);
    forget_executed();
    if (leads(view)) order_waiting(view, out);
    follow_early(view, out);
    wait(out);
  }

  const ZyzzyvaGroup group_;
  const ZyzzyvaRule rule_;
  const Duration timeout_;

  std::uint64_t view_ = 0;
  bool active_ = true;                              ///< the view has begun here
  ZyzzyvaStartPtr start_;                           ///< of the last view that has
  std::vector<ZyzzyvaOrderPtr> orders_;             ///< followed in that view
  Requests history_;                                ///< what both make
  ZyzzyvaCertificatePtr certificate_;               ///< the newest that a client has shown
  std::map<std::uint64_t, ZyzzyvaOrderPtr> early_;  ///< by position: those before them are missing
  std::map<AgentId, ClientRequestPtr> waiting_;     ///< by client: not ordered yet
  bool patient_ = false;                            ///< the timer is set

  std::map<AgentId, ZyzzyvaHatePtr> hates_;          ///< the latest of each replica
  std::map<AgentId, ZyzzyvaViewChangePtr> changes_;  ///< likewise
  std::map<AgentId, ZyzzyvaConfirmPtr> confirms_;    ///< likewise
  ZyzzyvaViewChangePtr change_;                      ///< this replica's own, the last
  ZyzzyvaNewViewPtr new_view_;                       ///< of this view, once it is known
  BatchPtr beginning_;                               ///< what follows from it
  ZyzzyvaConfirmPtr confirm_;                        ///< this replica's own for it
};

/// A client of Zyzzyva: it has one request under way.
class ZyzzyvaClient final : public Protocol {
 public:
  struct Options {
    std::string replicas = "replica";
    std::optional<std::uint32_t> f;
    Duration retry = std::chrono::milliseconds(10);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("replicas", &Options::replicas, "group that executes the requests")
              .add("f", &Options::f, std::string(kResilienceMeaning))
              .add("retry", &Options::retry,
                   "time after which a quorum of equal answers is enough to commit, and too few are a reason to ask "
                   "again; it doubles each time",
                   {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  ZyzzyvaClient(const Options& options, const Deployment& deployment)
      : group_(group(options, deployment)), retry_(options.retry), answers_(group_.replicas.count) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    if (deployment.roster.find(options.replicas)) return;
    const Value* key = written.find("replicas");
    diagnostics.error(key ? key->at : written.at, "there is no group `" + options.replicas + "` of replicas", "");
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input,
        [&](const Request& wanted) {
          waiting_.push_back(wanted);
          if (!request_) issue(view, out);
        },
        [&](const Message& message) {
          if (!request_ || !group_.replicas.contains(message.from)) return;
          dispatch<ZyzzyvaAnswer, ZyzzyvaLocalCommit>(
              *message.body,
              Overload{
                  [&](const ZyzzyvaAnswer& answer) { on_answer(view, message.from, answer, out); },
                  [&](const ZyzzyvaLocalCommit& commit) { on_local_commit(view, message.from, commit, out); },
              });
        },
        [&](const TimerFired&) { insist(view, out); },
        [&](const Restarted&) {
          if (request_) out.set_timer(kRetry, retry_);
        });
  }

 private:
  static constexpr TimerKey kRetry{};
  static constexpr std::uint32_t kDoublingsMax = 5;
  /// Views of which the answers of a replica are kept: the newest.
  static constexpr std::size_t kViewsKept = 8;

  static ZyzzyvaGroup group(const Options& options, const Deployment& deployment) {
    const AgentRange replicas = deployment.roster.find(options.replicas)->agents;
    return {replicas, options.f.value_or(most_faulty(replicas.count))};
  }

  void issue(const View& view, Outbox& out) {
    if (waiting_.empty()) return;
    const Request wanted = waiting_.front();
    waiting_.pop_front();
    request_ = view.crypto.sign(
        ClientRequest{.client = view.self, .number = wanted.number, .operation = {wanted.payload_bytes}});
    out.emit(RequestIssued{.request = wanted.number, .digest = request_->digest()});
    out.send(group_.primary(view_), request_);
    out.set_timer(kRetry, retry_);
  }

  void on_answer(const View& view, AgentId from, const ZyzzyvaAnswer& answer, Outbox& out) {
    const ZyzzyvaResponsePtr& response = answer.response;
    if (!response || !response->history || !response->history->complete()) return;
    const Requests& history = response->history->requests;
    if (history.empty() || history.back()->digest() != request_->digest() || !view.crypto.verify(*response, from))
      return;
    compare(view, answer.order, out);
    auto& known = answers_[group_.replicas.rank(from)];
    known.insert_or_assign(response->view, response);
    if (known.size() > kViewsKept) known.erase(known.begin());
    if (alike(*response).size() == group_.replicas.count) complete(view, response->view, *response->history, out);
  }

  /// Shows all replicas two orders of one primary that contradict each other.
  void compare(const View& view, const ZyzzyvaOrderPtr& order, Outbox& out) {
    if (!order || !group_.authentic(view, *order)) return;
    const ZyzzyvaOrderPtr& first = orders_.try_emplace(order->view, order).first->second;
    if (first->contradicts(*order))
      out.broadcast(group_.replicas, share(ZyzzyvaMisbehaviour{.one = first, .other = order}));
    if (orders_.size() > kViewsKept) orders_.erase(orders_.begin());
  }

  /// All responses that say the same as this one.
  std::vector<ZyzzyvaResponsePtr> alike(const ZyzzyvaResponse& response) const {
    std::vector<ZyzzyvaResponsePtr> found;
    for (const auto& known : answers_) {
      const auto same = known.find(response.view);
      if (same != known.end() && same->second->history->digest() == response.history->digest())
        found.push_back(same->second);
    }
    return found;
  }

  /// The answers have not been enough so far.
  void insist(const View& view, Outbox& out) {
    if (!request_) return;
    certify(view, out);
    if (certificate_) out.broadcast(group_.replicas, share(ZyzzyvaCommit{.certificate = certificate_}));
    if (!certificate_ || tries_ > 0) out.broadcast(group_.replicas, request_);
    tries_++;
    out.set_timer(kRetry, retry_ * (std::int64_t{1} << std::min(tries_, kDoublingsMax)));
  }

  /// Makes a certificate if a quorum agrees in a newer view than that of the one at hand.
  void certify(const View& view, Outbox& out) {
    for (const auto& known : answers_) {
      for (const auto& [number, response] : known) {
        if (certificate_ && certificate_->view >= number) continue;
        const std::vector<ZyzzyvaResponsePtr> same = alike(*response);
        if (same.size() < group_.quorum()) continue;
        certificate_ = share(ZyzzyvaCertificate{.view = number,
                                                .history = response->history,
                                                .proof = view.crypto.prove(group_.replicas, same, ProofForm::list)});
        committed_ = {};
        out.emit(Certified{.phase = "order-req",
                           .view = number,
                           .sequence = certificate_->length(),
                           .digest = request_->digest(),
                           .group_first = group_.replicas.first,
                           .voters = certificate_->proof.voters});
      }
    }
  }

  void on_local_commit(const View& view, AgentId from, const ZyzzyvaLocalCommit& commit, Outbox& out) {
    if (!certificate_ || commit.view != certificate_->view || commit.history != certificate_->history->digest()) return;
    if (!view.crypto.verify(commit, from)) return;
    committed_.add(group_.replicas.rank(from), group_.replicas.count);
    if (committed_.count() >= group_.quorum()) complete(view, commit.view, *certificate_->history, out);
  }

  /// Nothing can change the history up to this request any more, says the protocol.
  void complete(const View& view, std::uint64_t number, const Batch& history, Outbox& out) {
    for (std::size_t i = 0; i < history.requests.size(); i++) {
      const Digest digest = history.requests[i]->digest();
      if (i < final_.size() && final_[i] == digest) continue;
      if (i >= final_.size()) final_.push_back(digest);
      out.emit(Decided{.view = number, .sequence = i + 1, .digest = digest});
    }
    out.emit(RequestCompleted{.request = request_->number, .result = history.digest()});
    out.cancel_timer(kRetry);
    view_ = number;
    tries_ = 0;
    request_.reset();
    certificate_.reset();
    orders_.clear();
    for (auto& known : answers_) known.clear();
    issue(view, out);
  }

  const ZyzzyvaGroup group_;
  const Duration retry_;
  std::uint64_t view_ = 0;  ///< in which the last request was done
  std::deque<Request> waiting_;
  std::vector<Digest> final_;  ///< the request at each position that this client knows to be final

  ClientRequestPtr request_;                                          ///< the one under way
  std::uint32_t tries_ = 0;                                           ///< how often it has insisted
  std::vector<std::map<std::uint64_t, ZyzzyvaResponsePtr>> answers_;  ///< by replica and view
  std::map<std::uint64_t, ZyzzyvaOrderPtr> orders_;                   ///< the first seen of each view
  ZyzzyvaCertificatePtr certificate_;                                 ///< the newest that the answers make
  VoteSet committed_;                                                 ///< who has it
};

const bool replica_registered = ProtocolCatalog::add<Zyzzyva>(
    {.name = "zyzzyva",
     .family = "consensus",
     .summary = "executes first and agrees later; two clients can be told different results for one position"});
const bool client_registered = ProtocolCatalog::add<ZyzzyvaClient>(
    {.name = "zyzzyva_client", .family = "consensus", .summary = "asks `zyzzyva` to execute what the workload wants"});

}  // namespace
}  // namespace conclave
