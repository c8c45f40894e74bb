// Auctioned: what the protocol inside would compute itself, others compute who offer it best. Each computation becomes
// a task of an auctioneer at its side, and ends for the inside when the task is closed: done, or failed if no bidder
// has fulfilled it. Around a worker of a hierarchy this makes it the leader of a team of contractors; around a bidder
// it makes subcontracts.
//
//   inside                 auctioneer                 bidders
//     |-- compute 200 Mf ---->|-- call, award, start --->|
//     |                       |<----------- result ------|
//     |<------ finished ------|
//
// Sales that fail one after the other have a common cause, such as a stalled board or bidders that are all reserved.
// The next sale then waits with randomised exponential backoff, so that the inside does not use up its retries.

#include <algorithm>
#include <map>

#include "core/companion.hpp"
#include "core/derivation.hpp"
#include "core/distribution.hpp"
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
                       "computation")
              .add("backoff", &Options::backoff,
                   "mean delay of a sale after two failed sales in a row, or a quarter of it if they got no bids; "
                   "doubled with each further failure, up to 32 times; 0s: none. By default at least twice "
                   "`answer_within`");
      return table;
    }
  };

  Auctioned(const Options& options, const Deployment& deployment)
      : Companion(options.auctioneer.chosen.make(deployment)), backoff_(options.backoff) {}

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

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* computation = std::get_if<Compute>(&wanted);
    if (!computation) return out.put(wanted);
    if (failures_ < 2 || backoff_ == Duration()) return sell(view, *computation, out);
    const Duration mean =
        repeated(awarded_ ? backoff_ : backoff_ / 4, std::uint64_t{1} << std::min(failures_ - 2, kDoublingsMax));
    const auto jitter = draw_below(view.random.next(), static_cast<std::uint64_t>(mean.count()));
    delayed_.emplace(++delays_, *computation);
    out.set_timer(timer(kBackoffTimer, delays_), mean / 2 + Duration(static_cast<std::int64_t>(jitter)));
  }

  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) delayed_.clear();  // like any computation, they end with the host
    Companion::on_input(view, input, out);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    if (key.name != kBackoffTimer) return Companion::on_timer(view, key, out);
    if (const auto computation = delayed_.extract(key.id)) sell(view, computation.mapped(), out);
  }

  void on_said(const View& view, const Record& event, Outbox& out) override {
    if (event.as<TaskAwarded>()) awarded_ = true;
    const auto* closed = event.as<TaskClosed>();
    const auto sold = closed ? for_sale_.extract(closed->task) : decltype(for_sale_)::node_type();
    if (!sold) return;
    failures_ = closed->done ? 0 : failures_ + 1;
    awarded_ = awarded_ && !closed->done;
    forward(view, WorkFinished{sold.mapped(), closed->done}, out);
  }

 private:
  static constexpr std::uint32_t kBackoffTimer = 100;  // above the names of the auctioneer's timers
  static constexpr std::uint32_t kDoublingsMax = 5;

  void sell(const View& view, const Compute& computation, Outbox& out) {
    for_sale_.emplace(++tasks_, computation.key);
    WorkWanted work;
    work.operations = computation.flops;
    ask(view, Message{view.self, share(std::move(work))}, out);
  }

  const Duration backoff_;
  std::uint32_t failures_ = 0;  ///< of the latest sales, in a row
  bool awarded_ = false;  ///< since the last successful sale; otherwise bidders were only busy, which passes sooner
  std::uint64_t delays_ = 0;
  std::map<std::uint64_t, Compute> delayed_;  ///< by timer
  std::uint64_t tasks_ = 0;
  std::map<std::uint64_t, WorkKey> for_sale_;  ///< by task
};

const bool registered = LayerCatalog::add<Auctioned>(
    {.name = "auctioned",
     .family = "auction",
     .summary = "auctions the computations of the protocol inside to bidders",
     .about = "An embedded auctioneer sells each computation that the protocol inside starts. The computation ends "
              "when its task is closed. See docs/pipeline.md.",
     .example = "- { group: lead, count: 7, stack: [auctioned, hierarchy_member], auctioned: { auctioneer: { bidders: "
                "contractor } } }"});

}  // namespace
}  // namespace conclave
