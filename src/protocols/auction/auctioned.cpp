// Auctioned: what the protocol inside would compute itself, others compute who offer it best. Each computation becomes
// a task of an auctioneer at its side, and ends for the inside when the task is closed: done, or failed if no bidder
// has fulfilled it. Around a worker of a hierarchy this makes it the leader of a team of contractors; around a bidder
// it makes subcontracts. The inside can describe a computation's data, cores, memory and priority with a WorkWanted.
// If it cancels a computation, the task is withdrawn, and its contract ends unpaid. So it does at a restart.
//
//   inside                 auctioneer                 bidders
//     |-- compute 200 Mf ---->|-- call, award, start --->|
//     |                       |<----------- result ------|
//     |<------ finished ------|
//
// Two kinds of randomised exponential backoff keep the inside from using up its own retries. If bidders were busy, the
// same computation is offered again, up to kResalesMax times. If sales fail one after the other for another reason,
// such as a stalled board, the next sale waits.

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/backoff.hpp"
#include "core/clock.hpp"
#include "core/companion.hpp"
#include "core/derivation.hpp"
#include "core/distribution.hpp"
#include "core/hosting/work_control.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/auction/auctioneer.hpp"
#include "protocols/auction/work_withdrawn.hpp"
#include "words/auction/events.hpp"
#include "words/auction/messages.hpp"

namespace conclave {
namespace {

constexpr std::string_view kAuctioneer = "auctioneer";

class Auctioned final : public Companion {
 public:
  struct Options {
    CompanionOptions<kAuctioneer> auctioneer;
    Duration backoff = std::chrono::seconds(1);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .require("auctioneer", &Options::auctioneer,
                       "options of the auctioneer that sells the work; `operations` of its `tasks` is taken from each "
                       "computation, and so are `input` and `result` unless they are set")
              .add("backoff", &Options::backoff,
                   "mean delay of a sale after two failed sales in a row, doubled with each further failure, up to 32 "
                   "times. A task that busy bidders declined is offered again up to 8 times, first after 1/16 of this "
                   "delay. 0s: neither. By default at least twice `answer_within`")
              .derived();
      return table;
    }
  };

  Auctioned(const Options& options, const Deployment& deployment)
      : Companion(options.auctioneer.chosen.make(deployment)),
        backoff_(options.backoff),
        restarted_(deployment.instance > 0) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    options.auctioneer.chosen.check(deployment, diagnostics);
    const Value* lot = options.auctioneer.chosen.options.find("lot");
    if (lot && lot->text != "1")
      diagnostics.error(written.at, "computations are auctioned one at a time", "expected `lot: 1`");
  }

  static void derive(Options& options, const Deployment&, Derivation& derivation) {
    Diagnostics none;  // the auctioneer has read it already
    const auto answer = ParamType<Duration>::read(*options.auctioneer.chosen.options.find("answer_within"), none);
    derivation.at_least("backoff", options.backoff, 2 * answer.value_or(Duration()));
  }

  static std::vector<TimerName> timer_names() {
    std::vector<TimerName> names = Auctioneer::timer_names();
    names.push_back({kBackoffTimer, "backoff"});
    return names;
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (const auto* emit = std::get_if<Emit>(&wanted); emit && emit->event->as<WorkWanted>()) {
      next_work_ = *emit->event->as<WorkWanted>();
      return;
    }
    if (const auto* control = emitted_as<WorkControl>(wanted);
        control && control->action == WorkControl::Action::cancel)
      cancel(view, control->key, out);
    const auto* computation = std::get_if<Compute>(&wanted);
    if (!computation) return out.put(wanted);
    Sale sale{computation->key, std::exchange(next_work_, {})};
    sale.work.operations = computation->flops;
    if (failures_ < 2 || backoff_ == Duration()) return sell(view, sale, out);
    sell_later(view, sale, backed_off(backoff_, failures_ - 2, kDoublingsMax), out);
  }

  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Start>(input)) tasks_ = numbering_base(restarted_, true_time(view));
    if (std::holds_alternative<Restarted>(input)) end_all_sales(view, out);
    Companion::on_input(view, input, out);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (key.name != kBackoffTimer) return Companion::on_timer(view, key, out);
    const auto sale = delayed_.extract(key.id);
    if (!sale) return;
    if (sale.mapped().cancelled) return forward(view, WorkFinished{sale.mapped().key, false}, out);
    sell(view, sale.mapped(), out);
  }

  void on_said(const View& view, const Record& event, Outbox& out) override {
    const auto* closed = event.as<TaskClosed>();
    const auto sold = closed ? for_sale_.extract(closed->task) : decltype(for_sale_)::node_type();
    if (!sold) return;
    const Sale& sale = sold.mapped();
    if (closed->setback.busy > 0 && sale.resales < kResalesMax && backoff_ > Duration()) {
      const Duration mean = repeated(backoff_ / kFirstResaleDivisor, std::uint64_t{1} << sale.resales);
      return sell_later(view, {sale.key, sale.work, sale.resales + 1}, mean, out);
    }
    failures_ = closed->done ? 0 : failures_ + 1;
    forward(view, WorkFinished{sale.key, closed->done}, out);
  }

 private:
  static constexpr std::uint32_t kBackoffTimer = 100;  // above the names of the auctioneer's timers
  static constexpr std::uint32_t kDoublingsMax = 5;
  static constexpr std::uint32_t kResalesMax = 8;
  static constexpr std::int64_t kFirstResaleDivisor = 16;

  struct Sale {
    WorkKey key;
    WorkWanted work;
    std::uint32_t resales = 0;
    bool cancelled = false;
  };

  /// The inside learns of the end in a step of its own, as it does for a computation on its host.
  void cancel(const View& view, WorkKey key, Outbox& out) {
    const auto has_key = [&](const auto& entry) { return entry.second.key == key; };
    if (const auto sold = std::ranges::find_if(for_sale_, has_key); sold != for_sale_.end()) {
      const std::uint64_t task = sold->first;
      delayed_.emplace(++delays_, for_sale_.extract(sold).mapped());
      ask(view, Message{view.self, share(WorkWithdrawn{.task = task})}, out);
    }
    if (const auto delayed = std::ranges::find_if(delayed_, has_key); delayed != delayed_.end()) {
      delayed->second.cancelled = true;
      out.set_timer(timer(kBackoffTimer, delayed->first), Duration());
    }
  }

  /// Like any computation, they end with the process. The inside starts those anew that it still wants.
  void end_all_sales(const View& view, Outbox& out) {
    delayed_.clear();
    for (const auto& [task, sale] : std::exchange(for_sale_, {}))
      ask(view, Message{view.self, share(WorkWithdrawn{.task = task})}, out);
  }

  void sell(const View& view, const Sale& sale, Outbox& out) {
    for_sale_.emplace(++tasks_, sale);
    ask(view, Message{view.self, share(WorkWanted(sale.work))}, out);
  }

  /// The delay is uniform between 50% and 150% of `mean`.
  void sell_later(const View& view, const Sale& sale, Duration mean, Outbox& out) {
    const std::uint64_t jitter = draw_below(view.random.next(), static_cast<std::uint64_t>(mean.count()));
    delayed_.emplace(++delays_, sale);
    out.set_timer(timer(kBackoffTimer, delays_), mean / 2 + Duration(static_cast<std::int64_t>(jitter)));
  }

  const Duration backoff_;
  const bool restarted_;        ///< it replaces an instance that has lost its state
  std::uint32_t failures_ = 0;  ///< of the latest sales, in a row
  WorkWanted next_work_;        ///< the description of the next computation
  std::uint64_t delays_ = 0;
  std::map<std::uint64_t, Sale> delayed_;  ///< by timer
  std::uint64_t tasks_ = 0;
  std::map<std::uint64_t, Sale> for_sale_;  ///< by task
};

const bool registered =
    LayerCatalog::add<Auctioned>(
        {.name = "auctioned",
         .family = "auction",
         .summary = "auctions the computations of the protocol inside to bidders",
         .about = "An embedded auctioneer sells each computation that the protocol inside starts. The computation ends "
                  "when its task is closed. See docs/pipeline.md.",
         .example =
             "- { group: lead, count: 7, stack: [auctioned, hierarchy_member], auctioned: { auctioneer: { bidders: "
             "contractor } } }",
         .traits = {.reads = "crypto, wall_clock",
                    .serves = "auctioned_tasks",
                    .idle_when_silent = true,
                    .instance = {.joins = "nothing"},
                    .known_peers = true}}) &&
    declare_promises("auctioned",
                     {.checks = "auction_holders, auction_progress, auction_bids, auction_awards, auction_payments, "
                                "auction_trust if byzantine is true",
                      .timers = "backoff, auctioneer.bid_window, auctioneer.call_again"}) &&
    declare_timers("auctioned", Auctioned::timer_names());

}  // namespace
}  // namespace conclave
