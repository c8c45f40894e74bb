#include "words/consensus/proposal_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/options/other_columns.hpp"
#include "core/options/quantity.hpp"
#include "core/options/table_of.hpp"

namespace conclave {

struct WrittenProposalFacts {
  std::vector<ProposalFact> all;
};

template <>
struct ParamType<WrittenProposalFacts> {
  static std::string name() { return std::string(kOtherColumnsType); }
  static std::string schema() {
    return R"({"type":"object","additionalProperties":{"anyOf":[{"type":"string"},{"type":"number"},)"
           R"({"type":"boolean"}]}})";
  }
  static std::optional<WrittenProposalFacts> read(const Value& value, Diagnostics& diagnostics) {
    if (!value.is_map()) {
      params_detail::wrong_type(value, "facts with their values, such as `{ region: eu }`", diagnostics);
      return std::nullopt;
    }

    WrittenProposalFacts facts;
    for (const Value::Entry& entry : value.entries) {
      if (entry.value.is_scalar())
        facts.all.push_back(proposal_fact(entry.key, entry.value.text, entry.value.quoted));
      else
        params_detail::wrong_type(entry.value, "a number, a quantity, a text, `true` or `false`", diagnostics);
    }
    return facts;
  }
  static Value write(const WrittenProposalFacts& facts) {
    Value map = facts.all.empty() ? Value() : Value::map();
    for (const ProposalFact& fact : facts.all)
      map.entries.push_back({fact.name, {}, Value::scalar(fact.text, !fact.number)});
    return map;
  }
};

struct WrittenProposal {
  std::string name;
  WrittenProposalFacts facts;
  static const ParamTable& params() {
    static const auto table =
        Params<WrittenProposal>()
            .require("name", &WrittenProposal::name, "name of the proposal in the results")
            .add("facts", &WrittenProposal::facts,
                 "values that the replicas' `context` judges; in a table, every other column is a fact");
    return table;
  }
};

namespace {

std::optional<double> plain_fact_number(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  double number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed != std::errc() || end != text.data() + text.size() || !std::isfinite(number)) return std::nullopt;
  return number;
}

std::string_view base_unit_of_fact(Quantity::Kind kind) {
  switch (kind) {
    case Quantity::Kind::duration: return "s";
    case Quantity::Kind::size: return "B";
    case Quantity::Kind::bandwidth: return "bps";
    case Quantity::Kind::speed: return "f";
    case Quantity::Kind::rate: return "/s";
    default: return {};
  }
}

/// The order of the facts does not change the digest.
Digest digest_of_proposal(const WrittenProposal& proposal) {
  std::vector<ProposalFact> facts = proposal.facts.all;
  std::ranges::sort(facts, {}, &ProposalFact::name);
  std::string bytes = fmt::format("proposal {}:{}", proposal.name.size(), proposal.name);
  for (const ProposalFact& fact : facts)
    bytes +=
        fmt::format("{}:{}{}{}:{}", fact.name.size(), fact.name, fact.number ? '#' : '"', fact.text.size(), fact.text);
  return Digest::of(bytes);
}

}  // namespace

ProposalFact proposal_fact(std::string name, std::string_view text, bool quoted) {
  ProposalFact fact{.name = std::move(name), .text = std::string(text)};
  if (text == "True" || text == "TRUE") {
    fact.text = "true";
  } else if (text == "False" || text == "FALSE") {
    fact.text = "false";
  } else if (const std::optional<double> number = plain_fact_number(text)) {
    if (!quoted) fact.number = number;
  } else if (text.ends_with('%')) {
    // An exponent rounds only once, so that 7% equals 0.07.
    text.remove_suffix(text.ends_with(" %") ? 2 : 1);
    fact.number = plain_fact_number(std::string(text) + "e-2");
  } else if (const std::optional<Quantity> quantity = parse_quantity(text.substr(text.starts_with('-') ? 1 : 0))) {
    fact.unit = base_unit_of_fact(quantity->kind);
    const double magnitude = quantity->number() / (quantity->kind == Quantity::Kind::duration ? 1e9 : 1);
    if (!quoted || !fact.unit.empty()) fact.number = text.starts_with('-') ? -magnitude : magnitude;
  }
  return fact;
}

struct ProposalList::Content {
  std::vector<NamedProposal> proposals;
  std::map<Digest, std::size_t> positions;
};

std::span<const NamedProposal> ProposalList::all() const {
  return content_ ? std::span(content_->proposals) : std::span<const NamedProposal>();
}

const NamedProposal& ProposalList::of_request(std::uint64_t number) const {
  CONCLAVE_ASSERT(!empty());
  return all()[(number - 1) % all().size()];
}

const NamedProposal* ProposalList::find(const Digest& digest) const {
  if (!content_) return nullptr;
  const auto found = content_->positions.find(digest);
  return found == content_->positions.end() ? nullptr : &all()[found->second];
}

std::string ParamType<ProposalList>::name() {
  return ParamType<TableOf<WrittenProposal>>::name();
}

std::string ParamType<ProposalList>::schema() {
  return ParamType<TableOf<WrittenProposal>>::schema();
}

std::optional<ProposalList> ParamType<ProposalList>::read(const Value& value, Diagnostics& diagnostics) {
  auto written = ParamType<std::vector<WrittenProposal>>::read(value, diagnostics);
  if (!written) return std::nullopt;

  auto content = std::make_shared<ProposalList::Content>();
  content->proposals.reserve(written->size());
  for (WrittenProposal& proposal : *written) {
    const Digest digest = digest_of_proposal(proposal);
    content->positions.emplace(digest, content->proposals.size());
    content->proposals.push_back({std::move(proposal.name), std::move(proposal.facts.all), digest});
  }

  ProposalList list;
  list.content_ = std::move(content);
  return list;
}

Value ParamType<ProposalList>::write(const ProposalList& list) {
  Value written = list.empty() ? Value() : Value::list();
  for (const NamedProposal& proposal : list.all())
    written.items.push_back(ParamType<WrittenProposal>::write({proposal.name, {proposal.facts}}));
  return written;
}

const ParamTable* SectionOf<ProposalList>::table() {
  return &WrittenProposal::params();
}

}  // namespace conclave
