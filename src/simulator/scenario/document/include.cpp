#include "simulator/scenario/document/include.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "simulator/import/parse_cache.hpp"
#include "simulator/scenario/document/replaced_stack.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/named_file.hpp"

namespace conclave {

namespace {

constexpr const char* kKey = "include";

void shift_lines(Value& value, std::uint32_t by) {
  value.at.line += by;
  for (Value& item : value.items) shift_lines(item, by);
  for (Value::Entry& entry : value.entries) {
    entry.at.line += by;
    shift_lines(entry.value, by);
  }
}

Value merged_values(const Value& base, const Value& own);

/// Merges the groups that have the same name, and appends the new ones.
Value merged_groups(const Value& base, const Value& own) {
  const auto name = [](const Value& group) {
    const Value* written = group.is_map() ? group.find("group") : nullptr;
    return written ? written->text : std::string();
  };

  Value all = base;
  for (const Value& group : own.items) {
    const auto known = std::find_if(all.items.begin(), all.items.end(), [&](const Value& each) {
      return !name(group).empty() && name(each) == name(group);
    });
    if (known == all.items.end()) {
      all.items.push_back(group);
    } else {
      if (known->find("stack") && group.find("stack"))
        remove_replaced_options(*known, Value(*known->find("stack")), *group.find("stack"));
      *known = merged_values(*known, group);
    }
  }
  return all;
}

Value merged_values(const Value& base, const Value& own) {
  if (!base.is_map() || !own.is_map()) return own;

  Value all = base;
  for (const Value::Entry& entry : own.entries) {
    const Value* known = all.find(entry.key);
    const bool other_platform = entry.key == "platform" && known && known->is_map() && entry.value.is_map() &&
                                !entry.value.entries.empty() && !known->find(entry.value.entries.front().key);
    Value merged = !known || other_platform ? entry.value
                   : entry.key == "agents" && known->is_list() && entry.value.is_list()
                       ? merged_groups(*known, entry.value)
                       : merged_values(*known, entry.value);
    all.set(entry.key, std::move(merged));
  }
  all.at = own.at;
  return all;
}

class Includer {
 public:
  Includer(OtherFiles& files, Diagnostics& diagnostics) : files_(files), diagnostics_(diagnostics) {}

  Value whole(const Value& document) {
    const Value* written = document.is_map() ? document.find(kKey) : nullptr;
    Value own = without_anchor_keys(document);
    if (!written) return own;

    std::erase_if(own.entries, [](const Value::Entry& entry) { return entry.key == kKey; });
    Value all = Value::map(document.at);
    for (const Value& name : written->is_list() ? written->items : std::vector<Value>{*written}) {
      if (name.is_scalar()) {
        all = merged_values(all, included(name));
      } else {
        diagnostics_.error(name.at, fmt::format("found {}", name.describe()),
                           "expected a scenario's file, or a list of files");
      }
    }

    return merged_values(all, own);
  }

 private:
  Value included(const Value& name) {
    Value nothing = Value::map(name.at);
    const std::filesystem::path path =
        find_named_file(files_.folder(name.at), name.text, name.at, diagnostics_, InputKind::yaml);
    if (path.empty()) return nothing;

    if (std::find(open_.begin(), open_.end(), path) != open_.end()) {
      diagnostics_.error(name.at, fmt::format("`{}` includes itself", name.text));
      return nothing;
    }

    const auto lines_before = files_.add(name.text, path, name.at, diagnostics_);
    if (!lines_before) return nothing;
    const std::string text = text_of_file(path, InputKind::yaml);

    auto [document, found] = parse_once(ParseKey("included scenario", text), [&] {
      Diagnostics errors;
      std::optional<Value> parsed = parse_yaml(text, errors);
      return std::pair(std::move(parsed), std::move(errors));
    });
    if (document && !document->is_map()) found.error(document->at, "this is no scenario", "expected a map of sections");
    for (const Diagnostic& each : found.all())
      diagnostics_.error({each.at.line + *lines_before, each.at.column}, each.message, each.hint);
    if (!found.empty()) return nothing;

    shift_lines(*document, *lines_before);
    open_.push_back(path);
    Value all = whole(*document);
    open_.pop_back();
    return all;
  }

  OtherFiles& files_;
  Diagnostics& diagnostics_;
  std::vector<std::filesystem::path> open_;  ///< the files that are being read; each includes the next one
};

}  // namespace

Value without_anchor_keys(Value document) {
  std::erase_if(document.entries, [](const Value::Entry& entry) { return entry.key.starts_with("x-"); });
  return document;
}

Value with_included(const Value& document, OtherFiles& files, Diagnostics& diagnostics) {
  return Includer(files, diagnostics).whole(document);
}

std::optional<Value> parse_scenario(std::string_view text, Diagnostics& diagnostics) {
  std::optional<Value> document = parse_yaml(text, diagnostics);
  const Value* inner =
      document && document->is_map() && !document->find("agents") ? document->find("scenario") : nullptr;
  if (inner && inner->is_map()) return *inner;
  return document;
}

std::optional<Value> read_document(std::string_view text, const std::filesystem::path& file, Diagnostics& diagnostics) {
  const std::optional<Value> document = parse_scenario(text, diagnostics);
  if (!document) return std::nullopt;

  const InputRecord read_once;
  OtherFiles files(file.parent_path());
  Diagnostics found;
  Value all = with_included(*document, files, found);
  if (found.empty()) return all;

  const Diagnostics told = files.told(found);
  for (const Diagnostic& each : told.all()) diagnostics.error(each.at, each.message, each.hint);
  return std::nullopt;
}

}  // namespace conclave
