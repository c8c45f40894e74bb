#include "simulator/trace/export/perfetto_annotations.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "simulator/trace/format/trace_event.hpp"

namespace conclave {

namespace {

/// Fields of Perfetto's DebugAnnotation.
enum AnnotationField : protozero::pbf_tag_type {
  kBooleanValue = 2,
  kNaturalValue = 3,
  kIntegerValue = 4,
  kRealValue = 5,
  kTextValue = 6,
  kAnnotationName = 10,
  kDictionaryEntry = 11,
  kArrayItem = 12
};

/// Deeper nesting is taken for damage, because the conversion is recursive.
constexpr int kJsonDepthMax = 2000;

void add_printable(protozero::pbf_writer& annotation, protozero::pbf_tag_type tag, std::string_view text) {
  const auto control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  if (std::any_of(text.begin(), text.end(), control)) return annotation.add_string(tag, printable(text));
  annotation.add_string(tag, text.data(), text.size());
}

/// Adds a number, `true`, `false` or `null`.
bool add_scalar(std::string_view token, protozero::pbf_writer& annotation) {
  if (token.empty()) return false;
  std::uint64_t natural = 0;
  const auto [end, error] = std::from_chars(token.data(), token.data() + token.size(), natural);
  if (error == std::errc() && end == token.data() + token.size() && (token.front() != '0' || token.size() == 1)) {
    annotation.add_uint64(kNaturalValue, natural);
  } else if (token == "true" || token == "false") {
    annotation.add_bool(kBooleanValue, token == "true");
  } else if (token == "null") {
    annotation.add_string(kTextValue, "null");
  } else {
    const auto number = parse_json<nlohmann::json>(token, BadJson::discarded);
    if (!number.is_number() || number.is_number_unsigned()) return false;
    if (number.is_number_float()) {
      annotation.add_double(kRealValue, number.get<double>());
    } else {
      annotation.add_int64(kIntegerValue, number.get<std::int64_t>());
    }
  }
  return true;
}

}  // namespace

bool PerfettoAnnotations::add(std::string_view line, std::string_view peer, protozero::pbf_writer& event,
                              protozero::pbf_tag_type tag) {
  rest_ = line;
  peer_ = peer;
  members_.clear();
  decoded_.clear();
  return take('{') && add_members(event, tag, 0) && rest_.empty();
}

bool PerfettoAnnotations::take(char wanted) {
  if (rest_.empty() || rest_.front() != wanted) return false;
  rest_.remove_prefix(1);
  return true;
}

bool PerfettoAnnotations::take_string(std::string_view& text) {
  if (rest_.empty() || rest_.front() != '"') return false;

  bool plain = true;
  std::size_t end = 1;
  for (; end < rest_.size() && rest_[end] != '"'; end++) {
    const auto byte = static_cast<unsigned char>(rest_[end]);
    if (byte >= 0x20 && byte < 0x80 && byte != '\\') continue;
    plain = false;
    if (byte == '\\') end++;
  }
  if (end >= rest_.size()) return false;

  text = rest_.substr(1, end - 1);
  if (!plain) {
    const auto decoded = parse_json<nlohmann::json>(rest_.substr(0, end + 1), BadJson::discarded);
    if (!decoded.is_string()) return false;
    text = decoded_.emplace_back(decoded.get<std::string>());
  }
  rest_.remove_prefix(end + 1);
  return true;
}

std::string_view PerfettoAnnotations::take_token() {
  std::size_t end = 0;
  while (end < rest_.size() && rest_[end] != ',' && rest_[end] != '}' && rest_[end] != ']') end++;
  const std::string_view token = rest_.substr(0, end);
  rest_.remove_prefix(end);
  return token;
}

bool PerfettoAnnotations::add_members(protozero::pbf_writer& parent, protozero::pbf_tag_type tag, int depth) {
  if (take('}')) return true;

  const std::size_t first = members_.size();
  do {
    std::string_view key;
    if (!take_string(key) || !take(':')) return false;
    if (depth == 0 && (key == "t" || key == "agent" || key == "event")) {
      take_token();
      continue;
    }

    const std::size_t begin = packet_.size();
    if (!add_member(key, parent, tag, depth)) return false;
    members_.push_back({key, begin, packet_.size()});
  } while (take(','));

  sort_members(first);
  members_.resize(first);
  return take('}');
}

bool PerfettoAnnotations::add_member(std::string_view key, protozero::pbf_writer& parent, protozero::pbf_tag_type tag,
                                     int depth) {
  protozero::pbf_writer entry(parent, tag);
  if (key.empty()) {
    entry.add_string(kAnnotationName, printable(key));
  } else {
    add_printable(entry, kAnnotationName, key);
  }

  if (depth > 0 || (key != "from" && key != "to") || rest_.starts_with('"')) return add_value(entry, depth);
  take_token();
  entry.add_string(kTextValue, peer_.data(), peer_.size());
  return true;
}

bool PerfettoAnnotations::add_items(protozero::pbf_writer& parent, int depth) {
  if (take(']')) return true;
  do {
    protozero::pbf_writer item(parent, kArrayItem);
    if (!add_value(item, depth)) return false;
  } while (take(','));
  return take(']');
}

bool PerfettoAnnotations::add_value(protozero::pbf_writer& annotation, int depth) {
  if (depth > kJsonDepthMax) return false;
  if (take('{')) return add_members(annotation, kDictionaryEntry, depth + 1);
  if (take('[')) return add_items(annotation, depth + 1);
  if (!rest_.starts_with('"')) return add_scalar(take_token(), annotation);

  std::string_view text;
  if (!take_string(text)) return false;
  add_printable(annotation, kTextValue, text);
  return true;
}

void PerfettoAnnotations::sort_members(std::size_t first) {
  if (members_.size() - first < 2) return;
  const auto from = members_.begin() + static_cast<std::ptrdiff_t>(first);
  const std::size_t begin = from->begin;
  std::sort(from, members_.end(), [](const Member& a, const Member& b) {
    const int order = a.key.compare(b.key);
    return order != 0 ? order < 0 : a.begin < b.begin;
  });

  unsorted_.assign(packet_, begin);
  packet_.resize(begin);
  for (auto member = from; member != members_.end(); ++member) {
    const bool replaced = member + 1 != members_.end() && (member + 1)->key == member->key;
    if (!replaced) packet_.append(unsorted_, member->begin - begin, member->end - member->begin);
  }
}

}  // namespace conclave
