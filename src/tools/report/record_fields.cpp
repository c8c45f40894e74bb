#include "tools/report/record_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "core/optional_part.hpp"
#include "core/text/join_text.hpp"
#include "tools/report/wrapped_line.hpp"

namespace conclave {

namespace {

/// The unit or the enumeration of integer fields. It applies to each of the fields, at any depth, in each of the
/// records.
struct FieldLegend {
  std::string_view records, fields, text;
};

constexpr std::string_view kMarketRecords =
    "auction_opened auction_results award bid bid_placed bid_scored bidder_ability bidder_paid bundle_board "
    "bundle_table bundle_task_valued bundle_task_won bundles_begun call_for_bids capability_assessed contract_ended "
    "contract_payment contract_result price_quote prices_agreed prices_cut_off ring_offer task_awarded work_wanted";
constexpr std::string_view kJobRecords =
    "ability_observed assignment_certified hierarchy_amendment hierarchy_charter hierarchy_constitution "
    "hierarchy_delegate hierarchy_job hierarchy_profile hierarchy_result hierarchy_steal performance_predicted "
    "profile_declared role_assigned task_analysed task_unplaceable";
constexpr std::string_view kQuorumRecords =
    "certified hotstuff_certificate hotstuff_timeout_certificate prepared simplex_finalization simplex_notarization "
    "simplex_nullification stable_checkpoint tendermint_decision tendermint_fetch tendermint_status "
    "tendermint_stored_decision";
constexpr std::string_view kCriteriaRecords = "auction_opened call_for_bids";
constexpr std::string_view kSetOfRanks = "a set: bit r of word w is the agent of rank 64 w + r in its group";
constexpr std::string_view kPicos = "money, in units of 10^-12", kMoney = "money, in millionths";
constexpr std::string_view kMillionths = "in millionths", kThousandths = "in thousandths";

constexpr FieldLegend kFieldUnits[] = {
    {kMarketRecords, "amount cost cost_least cost_most costs epsilon payment price prices reserve way_cost", kMoney},
    {kMarketRecords, "performance performance_delivered performance_promised", "operations per second"},
    {kMarketRecords,
     "bids failure ideal least measured most parts performance_calibration qualities quality quality_calibration "
     "quality_delivered quality_due quality_least quality_promised reliability risk risk_aversion score scores weight "
     "worth x y",
     kMillionths},
    {kMarketRecords, "witnesses", kSetOfRanks},
    {kMarketRecords, "budget_picos", kPicos},
    {kJobRecords, "confidence expected load_max load_mean paces suitability uncertainty", kThousandths},
    {kJobRecords, "abilities ability claimed has needs observed", "an ability, from 0 to 100"},
    {kJobRecords, "agent_duals bound cost costs least_penalties penalties resource_duals role_duals",
     "a cost in the assignment of roles, without a unit"},
    {kJobRecords, "actual_flops flops span_flops work_flops", "operations"},
    {kJobRecords, "idle_speed speed speeds", "operations per second"},
    {kJobRecords, "link", "bits per second"},
    {kJobRecords, "memory takes", "bytes"},
    {kJobRecords, "skills", "a set: bit k is the kind of task k"},
    {kJobRecords, "job_budget", kPicos},
    {kQuorumRecords, "voters", kSetOfRanks},
    {"coded_request", "held", "a set: bit r of word w is the fragment at position 64 w + r"},
    {"budget_claim budget_held call_closed conversation_began model_call", "budget caller_budget cost limit total",
     kPicos},
};

/// Each text has the names of an `enum class`, from 0. tests/cli/results/record_fields_test.py compares them.
constexpr FieldLegend kFieldEnumerations[] = {
    {"accused", "offence",
     "invalid_signature inconsistent_attestation equivocation replay bad_view bad_sequence invalid_proposal "
     "invalid_certificate"},
    {"tendermint_fetch tendermint_status tendermint_vote", "phase", "prevote precommit"},
    {"labelled_message", "order", "of_stack strict causal partial none best_effort"},
    {"contract_ended", "end", "fulfilled declined unanswered failed late below_specification called_off"},
    {kCriteriaRecords, "of", "cost quality performance reliability innovation completion custom"},
    {kCriteriaRecords, "better", "lower higher"},
    {kCriteriaRecords, "curve", "linear root"},
    {kCriteriaRecords, "missing", "refused worst"},
    {"hierarchy_loss", "reason", "silent slow lied restarted"},
    {"hierarchy_delegate", "kind", "by_role by_anyone by_manager"},
    {kJobRecords, "end", "succeeded failed rejected limit budget"},
    {kJobRecords, "origin", "written created review failed rejected"},
    {"conversation_envelope", "order", "strict causal per_key dependencies none"},
    {"delivery_transaction", "set", "submitted received dead numbered passed discarded generations released"},
    {"swim_ack swim_exchange swim_fallback_ack swim_fallback_ping swim_gossip swim_nack swim_ping swim_ping_request",
     "state", "alive suspect dead"},
    {"model_chunk model_refusal model_reply", "kind reason",
     "replied requests input_tokens output_tokens concurrency error too_large spending_limit invalid unknown_key "
     "budget timeout cancelled tokens"},
};

std::vector<std::string> enumerator_names(std::string_view text) {
  std::vector<std::string> names;
  std::istringstream words{std::string(text)};
  for (std::string name; words >> name;) names.push_back(name);
  return names;
}

std::string numbered_names(std::string_view names) {
  std::vector<std::string> items;
  for (const std::string& name : enumerator_names(names)) items.push_back(fmt::format("{} {}", items.size(), name));
  return join_text(items, ", ");
}

/// Walks over a blank record, and gives each list, map and optional field one element to see its type.
class FieldLister final : public EveryPartVisitor {
 public:
  explicit FieldLister(std::string_view record) : record_(record) {}

  void before_part() override { is_part_ = true; }

  void visit(std::string_view name, void* field, const codec::FieldType& type) override {
    const Position outer = at_;
    const codec::FieldShape& shape = type.shape;
    if (!name.empty()) at_.name = name;
    at_.path += fmt::format("{}{}", name.empty() || at_.path.empty() ? "" : ".", name);
    if (std::exchange(is_part_, false) || shape.kind == Kind::optional) at_.is_optional = true;
    if (shape.kind == Kind::list) at_.path += "[]";
    if (shape.kind == Kind::map) at_.path += "{}";

    const bool is_recursive = std::ranges::count(at_.types, &type) > 0;
    at_.types.push_back(&type);
    if (!is_recursive && shape.append)
      shape.append(field, *this);
    else if (!is_recursive && shape.show && is_object(field, type))
      shape.show(field, *this);
    else
      add_field(shape);
    at_ = outer;
  }

  std::string text() const {
    std::size_t width = 0;
    for (const auto& [path, type] : rows_) width = std::max(width, path.size());
    std::string out = rows_.empty() ? "  no fields\n" : "";
    for (const auto& [path, type] : rows_) out += wrapped_line(fmt::format("  {:<{}}  ", path, width), width + 4, type);
    return out;
  }

  const nlohmann::ordered_json& formats() const { return formats_; }

 private:
  using Kind = codec::FieldKind;
  struct Position {
    std::string path;
    std::string_view name;  ///< The last name in the path.
    bool is_optional = false;
    std::vector<const codec::FieldType*> types;
  };

  /// A structure can print itself as another value.
  static bool is_object(const void* field, const codec::FieldType& type) {
    std::string json;
    codec::Printer printer(json, false, true);
    type.print(printer, field);
    return json.starts_with('{');
  }

  /// The text of the first legend that applies to the current field; empty if none does.
  std::string_view legend_in(std::span<const FieldLegend> legends) const {
    const auto lists = [](std::string_view words, std::string_view word) {
      return fmt::format(" {} ", words).find(fmt::format(" {} ", word)) != std::string::npos;
    };
    for (const FieldLegend& row : legends)
      if (lists(row.records, record_) && lists(row.fields, at_.name)) return row.text;
    return {};
  }

  std::string_view enumeration_of(const codec::FieldShape& shape) const {
    return shape.size == 1 ? legend_in(kFieldEnumerations) : std::string_view();
  }

  std::string integer_text(const codec::FieldShape& shape) const {
    if (const std::string_view names = enumeration_of(shape); !names.empty())
      return "enumeration: " + numbered_names(names);
    if (const std::string_view unit = legend_in(kFieldUnits); !unit.empty()) return fmt::format("integer; {}", unit);
    return shape.size == 1 ? "8-bit integer" : shape.kind == Kind::signed_integer ? "signed integer" : "integer";
  }

  std::string type_text(const codec::FieldShape& shape) const {
    switch (shape.kind) {
      case Kind::flag: return "true or false";
      case Kind::unsigned_integer:
      case Kind::signed_integer: return integer_text(shape);
      case Kind::real: return "number";
      case Kind::agent: return "agent, by its number";
      case Kind::duration: return "duration, in nanoseconds";
      case Kind::time: return "time, in nanoseconds";
      case Kind::text: return "text";
      case Kind::bytes: return "bytes";
      case Kind::digest: return "digest";
      case Kind::signature: return "signature";
      case Kind::filler: return "payload, as its size in bytes";
      case Kind::record: return "record, whose `name` is its kind, or null";
      default: return "JSON value";
    }
  }

  nlohmann::ordered_json format_of(const codec::FieldShape& shape) const {
    if (shape.kind == Kind::agent) return "agent";
    if (shape.kind == Kind::duration) return "duration";
    if (shape.kind == Kind::time) return "time";
    if (shape.kind != Kind::unsigned_integer && shape.kind != Kind::signed_integer) return nullptr;
    if (const std::string_view names = enumeration_of(shape); !names.empty()) return enumerator_names(names);

    const std::string_view unit = legend_in(kFieldUnits);
    if (unit == kMoney) return "money";
    if (unit == kPicos) return "picos";
    if (unit == kMillionths) return "millionths";
    if (unit == kThousandths) return "thousandths";
    return nullptr;
  }

  void add_field(const codec::FieldShape& shape) {
    rows_.emplace_back(at_.path, type_text(shape) + (at_.is_optional ? "; optional" : ""));
    formats_[at_.path] = format_of(shape);
    if (shape.kind == Kind::signature) formats_[at_.path + ".signer"] = "agent";
  }

  std::string_view record_;
  Position at_;
  bool is_part_ = false;
  std::vector<std::pair<std::string, std::string>> rows_;
  nlohmann::ordered_json formats_ = nlohmann::ordered_json::object();
};

}  // namespace

std::string record_fields_text(const RecordType& type) {
  FieldLister lister(type.name);
  type.show(*type.make(nullptr), lister);
  return lister.text();
}

nlohmann::ordered_json record_field_formats(const RecordType& type) {
  FieldLister lister(type.name);
  type.show(*type.make(nullptr), lister);
  return lister.formats();
}

}  // namespace conclave
