// Pegasus DAX. The XML parser is the RapidXML that Boost.PropertyTree is built on. It is used directly because it
// parses in place, which gives every element a position. It expands only the standard entities and opens no files.

#include <fmt/core.h>

#include <algorithm>
#include <boost/property_tree/detail/rapidxml.hpp>

#include "scenario/import/sheet.hpp"
#include "scenario/import/workflow_graph.hpp"

namespace conclave {

namespace {

namespace rapidxml = boost::property_tree::detail::rapidxml;
using XmlNode = rapidxml::xml_node<char>;

std::string_view name_of(const XmlNode& node) {
  return {node.name(), node.name_size()};
}

std::string attribute_of(const XmlNode& element, const char* name) {
  const auto* found = element.first_attribute(name);
  return found ? std::string(found->value(), found->value_size()) : std::string();
}

/// The offset behind the first `end` at or after `at`; the size of the text if there is none.
std::size_t behind(std::string_view text, std::string_view end, std::size_t at) {
  const std::size_t found = text.find(end, at);
  return found == text.npos ? text.size() : found + end.size();
}

/// The offset behind the start tag at `at`. A quote opens an attribute's value only after `=`.
std::size_t behind_start_tag(std::string_view text, std::size_t at) {
  at = text.find_first_of(" \t\r\n/>", at);  // the end of the name
  while ((at = text.find_first_of("=>", at)) != text.npos && text[at] == '=') {
    at = std::min(text.find_first_not_of(" \t\r\n", at + 1), text.size());
    const std::string_view quote = text.substr(at, 1);
    if (quote == "\"" || quote == "'") at = behind(text, quote, at + 1);
  }
  return at == text.npos ? text.size() : at + 1;
}

/// The offset behind `<!...>`. Only a document type has brackets, which may enclose `>`.
std::size_t behind_declaration(std::string_view text, std::size_t at) {
  const std::string_view start = text.substr(at, 10);
  if (start.size() < 10 || !start.starts_with("<!DOCTYPE") || std::string_view(" \t\r\n").find(start[9]) == start.npos)
    return behind(text, ">", at);
  for (std::size_t depth = 0; at < text.size() && (depth > 0 || text[at] != '>'); at++) {
    if (text[at] == '[') depth++;
    if (text[at] == ']' && depth > 0) depth--;
  }
  return at;
}

/// The parser is recursive, so deep nesting would overflow the stack.
void check_xml_depth(const WorkflowSource& source) {
  constexpr std::size_t kDepthMax = 1000;
  const std::string_view text = source.text();
  std::size_t depth = 0;
  for (std::size_t at = text.find('<'); at != text.npos; at = text.find('<', at)) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with("<!--")) {
      at = behind(text, "-->", at + 4);
    } else if (rest.starts_with("<![CDATA[")) {
      at = behind(text, "]]>", at);
    } else if (rest.starts_with("<?")) {
      at = behind(text, "?>", at + 2);
    } else if (rest.starts_with("<!")) {
      at = behind_declaration(text, at);
    } else if (rest.starts_with("</")) {
      depth -= depth > 0;
      at = behind(text, ">", at);
    } else {
      at = behind_start_tag(text, at);
      depth += !text.substr(0, at).ends_with("/>");
    }
    if (depth > kDepthMax) source.fail(at, {}, fmt::format("elements are nested more than {} deep", kDepthMax));
  }
}

class DaxReader {
 public:
  DaxReader(WorkflowGraph& graph, ComputeSpeed speed) : graph_(graph), speed_(speed), buffer_(graph.source().text()) {}

  void read() {
    const XmlNode& root = parse();
    std::vector<const XmlNode*> jobs;
    for (const XmlNode* node = root.first_node(); node; node = node->next_sibling())
      if (const std::string_view name = name_of(*node); name == "job" || name == "dag" || name == "dax")
        jobs.push_back(node);
    for (const XmlNode* job : jobs)
      for (const XmlNode* uses = job->first_node("uses"); uses; uses = uses->next_sibling("uses"))
        if (uses->first_attribute("size")) sized_uses_.emplace(file_of(*uses), uses);
    for (const XmlNode* job : jobs) graph_.add_node(read_job(*job));
    for (const XmlNode* child = root.first_node("child"); child; child = child->next_sibling("child"))
      read_parents(*child);
  }

 private:
  const XmlNode& parse() {
    check_xml_depth(graph_.source());
    try {
      document_.parse<rapidxml::parse_normalize_whitespace | rapidxml::parse_trim_whitespace>(buffer_.data());
    } catch (const rapidxml::parse_error& error) {
      graph_.source().fail(offset_of(error.where<char>()), {}, fmt::format("invalid XML: {}", error.what()));
    }
    if (const XmlNode* root = document_.first_node("adag")) return *root;
    const XmlNode* other = document_.first_node();
    throw WorkflowError(
        fmt::format("the root element is `{}`, expected the `adag` of a DAX file", other ? name_of(*other) : ""));
  }

  std::size_t offset_of(const char* at) const { return static_cast<std::size_t>(at - buffer_.data()); }

  [[noreturn]] void fail(const XmlNode& element, std::string_view message) const {
    graph_.source().fail(offset_of(element.name()), {}, message);
  }

  /// Version 2 calls the attribute `file`, version 3 `name`.
  static std::string file_of(const XmlNode& uses) {
    std::string file = attribute_of(uses, "file");
    return file.empty() ? attribute_of(uses, "name") : file;
  }

  /// Version 2 has the run time in an attribute, version 3 in a profile.
  static std::string run_time_of(const XmlNode& job) {
    std::string seconds = attribute_of(job, "runtime");
    for (const XmlNode* profile = job.first_node("profile"); profile && seconds.empty();
         profile = profile->next_sibling("profile")) {
      if (attribute_of(*profile, "key") != "runtime") continue;
      for (const XmlNode* part = profile->first_node(); part; part = part->next_sibling())
        seconds.append(part->value(), part->value_size());
    }
    return seconds;
  }

  WorkflowNode read_job(const XmlNode& job) const {
    WorkflowNode node{.at = offset_of(job.name())};
    WorkflowTask& task = node.task;
    task.id = attribute_of(job, "id");
    task.skill = attribute_of(job, "name");
    if (task.id.empty()) fail(job, fmt::format("the job `{}` has no `id`", task.skill));
    task.name = task.skill.empty() ? task.id : task.skill;
    if (const std::string seconds = run_time_of(job); !seconds.empty())
      task.flops = graph_.source().number(seconds, node.at, "run time", task.id) * static_cast<double>(speed_.flops);
    for (const XmlNode* uses = job.first_node("uses"); uses; uses = uses->next_sibling("uses")) read_uses(*uses, node);
    return node;
  }

  void read_uses(const XmlNode& uses, WorkflowNode& node) const {
    const std::string file = file_of(uses), link = folded(attribute_of(uses, "link"));
    const bool reads = link == "input" || link == "inout";
    const bool writes = link == "output" || link == "inout" || link == "checkpoint" || link.empty();
    if (!reads && !writes && link != "none")
      fail(uses, fmt::format("the `link` of `{}` is `{}`, expected one of: input, output, inout, checkpoint, none",
                             file, link));
    if (reads) node.inputs.insert(file);
    if (!writes) return;
    // A file that is updated keeps the size that another job gives it.
    const auto other = reads && !uses.first_attribute("size") ? sized_uses_.find(file) : sized_uses_.end();
    const XmlNode& sized = other == sized_uses_.end() ? uses : *other->second;
    const auto* size = sized.first_attribute("size");
    node.outputs[file] = size && size->value_size() > 0
                             ? graph_.source().bytes({size->value(), size->value_size()}, offset_of(sized.name()), file)
                             : 0;
  }

  void read_parents(const XmlNode& child) {
    const std::string id = attribute_of(child, "ref");
    const std::optional<std::uint32_t> after = graph_.find(id);
    if (!after) return fail(child, fmt::format("the child `{}` is not a job", id));
    for (const XmlNode* parent = child.first_node("parent"); parent; parent = parent->next_sibling("parent")) {
      const std::string parent_id = attribute_of(*parent, "ref");
      const std::optional<std::uint32_t> before = graph_.find(parent_id);
      if (!before) return fail(*parent, fmt::format("`{}` depends on `{}`, which is not a task", id, parent_id));
      graph_.add_dependency(*before, *after);
    }
  }

  WorkflowGraph& graph_;
  const ComputeSpeed speed_;
  std::string buffer_;  ///< the parser overwrites it, and its nodes point into it
  rapidxml::xml_document<char> document_;
  std::map<std::string, const XmlNode*> sized_uses_;  ///< for each file, the first use that gives a size
};

}  // namespace

void read_dax(WorkflowGraph& graph, ComputeSpeed speed) {
  DaxReader(graph, speed).read();
}

}  // namespace conclave
