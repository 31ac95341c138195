-- Reads random documents with wrk and prints the result as JSON. Arguments: path prefix, number of documents, stride.
local prefix, count, stride
local threads = {}
missing = 0

function setup(thread) table.insert(threads, thread) end

function init(args)
  prefix, count, stride = args[1], tonumber(args[2]), tonumber(args[3])
  math.randomseed(os.time())
end

function request()
  return wrk.format("GET", prefix .. string.format("doc-%08d", math.random(0, count - 1) * stride % 100000000))
end

-- An entity that was never written answers 200 too, with an empty state.
function response(status, _, body)
  if status ~= 200 or not body:find("@example.com", 1, true) then missing = missing + 1 end
end

function done(summary, latency)
  local e = summary.errors
  local errors = e.connect + e.read + e.write + e.timeout
  for _, thread in ipairs(threads) do errors = errors + thread:get("missing") end
  print(string.format('{"requests": %d, "errors": %d, "p50": %.2f, "p99": %.2f}',
    summary.requests, errors, latency:percentile(50) / 1000, latency:percentile(99) / 1000))
end
