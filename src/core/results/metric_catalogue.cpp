#include "core/results/metric_catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/options/quantity.hpp"
#include "core/results/result_detail.hpp"

namespace conclave {

namespace {

constexpr std::string_view kAnyKeys = "...", kListEntry = "[]";

/// The members of the results that each instance has too.
constexpr std::array<std::string_view, 3> kInstanceFigures{"work", "work_timing", "outcome"};
constexpr std::string_view kInstancePath = "instances.GROUP.";

std::vector<OutcomeKeys>& outcome_key_registry() {
  static std::vector<OutcomeKeys> all;
  return all;
}

struct ResultNode {
  std::string name;
  std::string_view meaning{};
  bool text = false;
  std::string_view range{};
  std::vector<ResultNode> children{};

  bool is_placeholder() const { return name.front() >= 'A' && name.front() <= 'Z'; }
  std::string path_from(const std::string& parent) const {
    return parent + (parent.empty() || name == kListEntry ? "" : ".") + name;
  }

  const ResultNode* find(std::string_view key) const {
    const auto found = std::ranges::find(children, key, &ResultNode::name);
    return found == children.end() ? nullptr : &*found;
  }

  ResultNode& child(std::string_view key) {
    const auto found = std::ranges::find(children, key, &ResultNode::name);
    return found == children.end() ? children.emplace_back(ResultNode{std::string(key)}) : *found;
  }

  /// Takes keys up to the closing brace, and returns the rest.
  std::string_view add(std::string_view keys, std::string_view their_meaning) {
    const auto take = [&keys](std::string_view token) {
      const bool found = keys.starts_with(token);
      if (found) keys.remove_prefix(token.size());
      return found;
    };

    while (!keys.empty() && !take("}")) {
      if (take(" ")) continue;
      ResultNode* node = &child(keys.substr(0, keys.find_first_of(" {}[$%+~")));
      take(node->name);
      if (take(kListEntry)) node = &node->child(kListEntry);
      node->meaning = their_meaning;
      node->text = take("$");
      node->range = take("%") ? "0..1" : take("+") ? "sum" : take("~") ? "+/-" : "";
      if (take("{")) keys = node->add(keys, their_meaning);
    }
    return keys;
  }

  /// The shortest path from here that ends in `key` and has no placeholder; empty if there is none.
  std::string path_to(std::string_view key, const std::string& own) const {
    if (const ResultNode* found = find(key)) return found->path_from(own);
    std::string shortest;
    for (const ResultNode& each : children) {
      std::string path = each.is_placeholder() ? "" : each.path_to(key, each.path_from(own));
      if (!path.empty() && (shortest.empty() || path.size() < shortest.size())) shortest = std::move(path);
    }
    return shortest;
  }

  void list(const std::string& path, std::vector<MetricInfo>& all) const {
    if (children.empty() || find(kAnyKeys)) return all.push_back({path, meaning, text || !children.empty()});
    for (const ResultNode& each : children) {
      if (name == "GROUP" && std::ranges::count(kInstanceFigures, each.name) > 0)
        all.push_back({each.path_from(path), "the same keys as for the whole run"});
      else
        each.list(each.path_from(path), all);
    }
  }
};

const ResultNode& result_tree() {
  static const ResultNode tree = [] {
    ResultNode root;
    for (const auto& [keys, meaning] : common_result_keys()) root.add(keys, meaning);

    ResultNode& outcomes = root.child("outcome");
    for (const OutcomeKeys& each : declared_outcomes())
      for (const auto& [keys, meaning] : each.keys()) outcomes.child(each.outcome).add(keys, meaning);
    outcomes.add("NAME{...}", "the results of your own outcome");

    ResultNode instance{"GROUP"};
    instance.add("groups{FAMILY[]$}", "the groups of an instance, if its family has several");
    instance.add("checks{NAME{state$ detail$ judged}}", "the verdicts for that instance");
    for (const std::string_view key : kInstanceFigures) instance.children.push_back(*root.find(key));
    root.child("instances").children.push_back(std::move(instance));

    return root;
  }();
  return tree;
}

/// Follows one path through the tree. `at` is a position in it.
class ResultWalk {
 public:
  explicit ResultWalk(std::string_view path) : path_(path) {}

  ResultLookup from(const ResultNode& node, std::size_t at, ResultLookup found) const {
    using Shape = ResultLookup::Shape;
    if (path_.substr(at).starts_with('.')) at++;
    const std::string_view key = path_.substr(at, end_of_key(at) - at);
    if (node.find(kAnyKeys) || key == kShortenedKey) return found;

    if (at == path_.size()) {
      found.shape = !node.children.empty() ? Shape::container : node.text ? Shape::text : Shape::number;
      if (!node.children.empty())
        found.hint = fmt::format("expected such as `{}`", node.children.front().path_from(std::string(path_)));
      return found;
    }

    const bool is_outcome = found.pattern == "outcome" || found.pattern == std::string(kInstancePath) + "outcome";
    if (is_outcome) found.outcome = key;
    if (is_outcome && OutcomeCatalog::built_in_name(key) != key) return by_any_name(node.children.back(), at, found);

    const bool position =
        key.starts_with('[') && key.ends_with(']') && key.find_first_not_of("0123456789", 1) == key.size() - 1;
    const ResultNode* next = node.find(position ? kListEntry : key);
    if (next && !next->is_placeholder()) return into(*next, at + key.size(), std::move(found));
    if (!node.children.empty() && node.children.back().is_placeholder())
      return by_any_name(node.children.back(), at, found);

    found.problem = fmt::format("unknown result `{}`", path_.substr(0, at + key.size()));
    found.hint = hint(node, at, key);
    return found;
  }

 private:
  std::size_t end_of_key(std::size_t at) const { return std::min(path_.find_first_of(".[", at + 1), path_.size()); }

  ResultLookup into(const ResultNode& node, std::size_t at, ResultLookup found) const {
    found.pattern = node.path_from(found.pattern);
    return from(node, at, std::move(found));
  }

  /// A name can hold dots and brackets, as in `bidder[0]`.
  ResultLookup by_any_name(const ResultNode& node, std::size_t at, ResultLookup found) const {
    const auto until = [&](std::size_t end) {
      if (node.name == "KIND") found.kind = path_.substr(at, end - at);
      return into(node, end, found);
    };

    if (node.name == "GROUP" && found.pattern == "instances") {
      found.instance = path_.substr(at, end_of_key(at) - at);
      if (found.instance == kListEntry) found.instance.clear();
      return until(end_of_key(at));
    }

    if (node.children.empty()) return until(path_.size());
    // The name ends before the first key that can follow it.
    for (std::size_t end = end_of_key(at); end < path_.size(); end = end_of_key(end))
      if (ResultLookup rest = until(end); rest.problem.empty() || rest.pattern != node.path_from(found.pattern))
        return rest;
    return until(end_of_key(at));
  }

  std::string hint(const ResultNode& node, std::size_t at, std::string_view key) const {
    std::string_view parent = path_.substr(0, at);
    if (parent.ends_with('.')) parent.remove_suffix(1);
    if (node.children.empty()) return fmt::format("`{}` is a single value", parent);
    if (node.find(kListEntry)) return fmt::format("`{0}` is a list: expected `{0}[0]` or `{0}[]`", parent);
    if (key == "performance" && node.find("work_timing"))
      return fmt::format(
          "only the whole run has `performance`; expected a path below `{0}.work_timing` or `{0}.work`, such as "
          "`{0}.work_timing.requests.latency_ns.max`",
          parent);

    std::vector<std::string> keys;
    keys.reserve(node.children.size());
    for (const ResultNode& each : node.children) keys.push_back(each.name);
    const std::string near = nearest(key, keys);
    if (near.empty() && at == 0) return "`conclave explain metrics` lists the results";

    const std::string meant =
        near.empty() ? node.path_to(key, std::string(parent)) : std::string(path_.substr(0, at)) + near;
    if (meant.empty()) return suggestion(key, keys);
    return fmt::format("did you mean `{}{}`?", meant, path_.substr(at + key.size()));
  }

  std::string_view path_;
};

}  // namespace

std::string summary_keys(std::string_view key) {
  return fmt::format("{}{{count min mean p50 p90 p95 p99 max}}", key);
}

bool declare_outcome_keys(std::vector<OutcomeKeys> outcomes) {
  for (OutcomeKeys& each : outcomes) outcome_key_registry().push_back(std::move(each));
  return true;
}

std::span<const OutcomeKeys> declared_outcomes() {
  return outcome_key_registry();
}

std::vector<MetricInfo> all_metrics() {
  std::vector<MetricInfo> all;
  result_tree().list("", all);
  return all;
}

std::string_view declared_range(std::string_view path) {
  const ResultNode* node = &result_tree();
  while (!path.empty()) {
    if (path.starts_with('.')) path.remove_prefix(1);
    node = node->find(path.substr(0, path.find_first_of(".[", 1)));
    CONCLAVE_ASSERT(node != nullptr);
    path.remove_prefix(node->name.size());
  }
  return node->range;
}

bool ResultLookup::is_below(std::string_view prefix) const {
  const std::string_view own =
      std::string_view(pattern).substr(pattern.starts_with(kInstancePath) ? kInstancePath.size() : 0);
  return (pattern + ".").starts_with(std::string(prefix) + ".") ||
         (std::string(own) + ".").starts_with(std::string(prefix) + ".");
}

ResultLookup look_up_result(std::string_view path) {
  ResultLookup found;
  if (const std::size_t open = path.find('('); open != path.npos && path.ends_with(')')) {
    found.function = path.substr(0, open);
    path = path.substr(open + 1, path.size() - open - 2);

    const std::vector<std::string> functions{"count", "max", "mean", "median", "min", "p99", "stddev", "sum"};
    const auto percent = found.function.starts_with('p') ? parse_quantity(found.function.substr(1)) : std::nullopt;
    const bool percentile = percent && percent->kind == Quantity::Kind::integer && percent->steps - 1 < 100;
    if (!percentile && std::ranges::count(functions, found.function) == 0) {
      found.problem = fmt::format("unknown function `{}`", found.function);
      found.hint = suggestion(found.function, functions);
      return found;
    }
  }

  return ResultWalk(path).from(result_tree(), 0, std::move(found));
}

}  // namespace conclave
