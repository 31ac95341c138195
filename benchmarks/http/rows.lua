-- What wrk sends, by the environment variable ROW; with the bearer token TOKEN, if there is one.
math.randomseed(os.time())
local row = os.getenv("ROW")
local token = os.getenv("TOKEN") or ""
if token ~= "" then wrk.headers["Authorization"] = "Bearer " .. token end
local json = {["Content-Type"] = "application/json", ["Authorization"] = wrk.headers["Authorization"]}

-- One of 1,000 keys, in base64.
local function etcd_key() return '"key":"a2V5' .. string.format("%04d", math.random(0, 999)) .. '"' end

local if_match = {["Content-Type"] = "application/json", ["If-Match"] = os.getenv("TAG")}

local rows = {
  -- Both compare a key's value, and store that value again, so that every comparison succeeds.
  ["etcd: compare-and-swap"] = function()
    local pair = etcd_key() .. ',"value":"dmFsdWU="'
    return wrk.format("POST", "/v3/kv/txn", json, '{"compare":[{"target":"VALUE",' .. pair .. '}],"success":[{"requestPut":{' .. pair .. '}}]}')
  end,
  ["compare-and-set"] = function()
    return wrk.format("POST", "/v1/entities/stock/s" .. math.random(1000), if_match, '{"command":"patch","fields":{"key":"value"}}')
  end,
  ["etcd: linearizable read"] = function() return wrk.format("POST", "/v3/kv/range", json, "{" .. etcd_key() .. "}") end,
  ["linearizable read"] = function() return wrk.format("GET", "/v1/entities/stock/s" .. math.random(1000) .. "?read=linearizable") end,
  ["increments of one entity"] = function()
    return wrk.format("POST", "/v1/entities/stock/hot?timeout=30s", json, '{"command":"edit","edits":[{"op":"increment","path":"count","value":1}]}')
  end,
  ["commands to 1,000 entities"] = function()
    return wrk.format("POST", "/v1/entities/counter/c" .. math.random(1000), json, '{"command":"increment"}')
  end,
  ["GET of a key"] = function() return wrk.format("GET", "/v1/data/key-1") end,
}
request = rows[row]
