// Result accuracy: a target for the share of results that are correct, and for the share that is accepted but wrong.
// It is a target for one scenario, not a property of a protocol, so searches leave it out.

#include <fmt/format.h>

#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/models/result_count.hpp"

namespace conclave {
namespace {

class ResultAccuracy final : public Checker {
 public:
  struct Options {
    std::optional<Probability> least;
    std::optional<Probability> wrong_most;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("least", &Options::least, "minimum share of all results that is correct; undecided ones are not")
              .add("wrong_most", &Options::wrong_most,
                   "maximum share of all results that is accepted but wrong; 0% if neither option is given");
      return table;
    }
  };

  ResultAccuracy(const Options& options, const RunFacts& facts)
      : least_(options.least.value_or(Probability())),
        wrong_most_(options.wrong_most.value_or(Probability::of(options.least ? 1 : 0))),
        results_(facts) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<ResultWanted, TaskCompleted, ResultAccepted, ResultAbandoned>(kind);
  }
  void observe(const Event& event) override { results_.observe(event); }

  Verdict conclude(const RunEnd&) override {
    const std::uint64_t total = results_.total();
    if (total == 0) return {true, "no honest agent wanted a result", 0};

    const std::string correct = describe(results_.correct(), "correct");
    const std::string wrong = describe(results_.wrong(), "accepted but wrong");
    const NamedValues values{{"correct", results_.correct()}, {"wrong", results_.wrong()}};
    if (share_of(results_.correct()) < least_.value())
      return {false,           fmt::format("{}, and the target is at least {}", correct, text(least_)),
              total,           {},
              "target_missed", values};
    if (share_of(results_.wrong()) > wrong_most_.value())
      return {false,           fmt::format("{}, and the target is at most {}", wrong, text(wrong_most_)),
              total,           {},
              "target_missed", values};

    const std::uint64_t accepted = results_.correct() + results_.wrong();
    return with_cases(
        {true, fmt::format("{}; {} are accepted but wrong", correct, results_.wrong()), total, {}, "", values},
        {.held = accepted, .undecided = total - accepted});
  }

  Advisories advisories() const override {
    if (results_.total() == 0 || !(is_close(results_.correct(), least_) || is_close(results_.wrong(), wrong_most_)))
      return {};
    Advisories found;
    found.note("close_to_target",
               "the target lies within the 95% interval of the measured share, so another seed can change the verdict");
    return found;
  }

 private:
  /// The share is rounded as the targets are, so that a share equal to its target meets it.
  double share_of(std::uint64_t count) const {
    return Probability::of(static_cast<double>(count) / static_cast<double>(results_.total())).value();
  }
  bool is_close(std::uint64_t count, Probability target) const {
    const ShareInterval interval = results_.interval(count);
    return interval.low < target.value() && target.value() < interval.high;
  }
  std::string describe(std::uint64_t count, std::string_view what) const {
    const double exact = static_cast<double>(count) / static_cast<double>(results_.total());
    return fmt::format("{} of {} ({:.1f}%) are {}", count, counted(results_.total(), "result"), 100 * exact, what);
  }

  const Probability least_;
  const Probability wrong_most_;
  ResultCount results_;
};

const bool accuracy_registered = CheckerCatalog::add<ResultAccuracy>(
    {.name = "result_accuracy",
     .family = "models",
     .summary = "enough results are correct, and few wrong ones are accepted",
     .about = "It compares the results of honest agents with the truth, which no protocol sees. The shares follow "
              "from the accuracy that the scenario gives each model. A case is a result that an honest agent accepts.",
     .example = "- { result_accuracy: { least: 80%, wrong_most: 10% } }",
     .traits = {.checker = {.property = PropertyKind::safety, .searched = false}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
